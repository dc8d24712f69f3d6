# Edit this file, and run the program again. Its demonstration asks for /api, /old and /ledger.

namespace: shop # The proxy runs here, and sees the services that a client in this namespace sees.

meshConfig:
  serviceEntryVisibility:
    defaultVisibility: NAMESPACE # With PUBLIC, every namespace sees every service.

# The demonstration starts a backend for each service that has no url.
# To use a server of your own, add one, as in "url: http://127.0.0.1:9001".
services:
- host: stable.internal
  namespace: shop
- host: canary.internal
  namespace: shop
- host: ledger.internal
  namespace: billing

# A path has no wildcards, and also matches all paths below it. A route can have a host too.
# A route does not protect a part of a backend: see docs/logins.md.
# docs/embedding.md lists the annotations under "Read rules from annotations".
routes:
- path: /old # Rules at BeforeLocation can lead to another route, so this one needs no backends.
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/old", "when": "BeforeLocation", "order": 1}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/api", "when": "BeforeLocation", "order": 2}]'

- path: /api
  annotations: # The lowest order runs first, wherever it is written.
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/v2", "order": 2}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api", "order": 1}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-delete: '[{"params": ["token"], "when": "Forward"}]'
  backends:
  - {name: stable.internal, weight: 90}
  - {name: canary.internal, weight: 10}

- path: /ledger # The namespace shop does not see this backend, so its requests get 500.
  backends:
  - {name: ledger.internal, weight: 1}
