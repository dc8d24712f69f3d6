# Edit this file, and run the program again. The demonstration asks 127.0.0.1 for /api, /old and
# /ledger, and expects its own backends. To try other routes or servers, pass -listen.

namespace: shop # The proxy runs here, and sees the services that a client in this namespace sees.

meshConfig: # It is read as in Istio's ambient mode, which has no use for exportTo.
  serviceEntryVisibility:
    defaultVisibility: NAMESPACE # With PUBLIC, every namespace sees every service.

# The program starts a backend for each service that has no url.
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
# docs/annotations.md lists the annotations.
routes:
# Rules at BeforeLocation can lead to a second route, so this one needs no backends. A request gets
# only the BeforeLocation rules of its first route, and only the later rules of its second.
- path: /old
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/old", "when": "BeforeLocation", "order": 1}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/api", "when": "BeforeLocation", "order": 2}]'

- path: /api
  annotations: # The lowest order runs first, wherever it is written.
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/v2", "order": 2}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api", "order": 1}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-delete: '[{"params": ["token"], "when": "Forward"}]'
  backends: # A weight is a whole number. A backend without one gets no requests.
  - {name: stable.internal, weight: 90}
  - {name: canary.internal, weight: 10}

- path: /ledger # The namespace shop does not see this backend, so its requests get 500.
  backends:
  - {name: ledger.internal, weight: 1}
