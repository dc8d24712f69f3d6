namespace: shop
meshConfig:
  serviceEntryVisibility:
    defaultVisibility: NAMESPACE
services:
- {host: stable.internal, namespace: shop, url: 'http://127.0.0.1:9001'}
- {host: ledger.internal, namespace: billing}
routes:
- host: shop.example
  path: /api
  type: TextPrefix
  priority: 2
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api", "when": "Forward", "order": 1}]'
  backends:
  - {name: stable.internal, weight: 90}
  - {name: ledger.internal, weight: 10, invalid: true}
