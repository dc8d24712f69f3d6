- host: shop.example
  path: /api
  rules:
  - action: {replacePathPrefix: [/api, /v2]}
  backends:
  - {upstream: api.internal:8080, weight: 90}
  - {upstream: canary.internal:8080, weight: 10}
- host: shop.example
  path: /assets/*
  upstream: assets.internal:80
