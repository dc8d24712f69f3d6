# A file of entries: two pools with a canary, and a redirect.
- host: shop.example
  path: /api
  strip_prefix: /api
  affinity: {cookie: route}
  backends:
  - {addresses: ["10.0.0.1:8080", "10.0.0.2:8080"], weight: 90}
  - {addresses: ["10.0.1.1:8080", "10.0.1.2:8080"], weight: 10}
- host: shop.example
  path: /old
  redirect: {status: 301, rules: [{action: {replacePathPrefix: [/old, /api]}}]}
