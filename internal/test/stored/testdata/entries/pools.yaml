- host: shop.example
  path: /lone
  addresses: ['127.0.0.1:9001', '127.0.0.1:9002']
  upstream: web
  scheme: https
  server_skip_verify: true
- host: shop.example
  path: /list
  backends:
  - service: {namespace: shop, name: api, port: 8080}
    upstream: 'api.shop.svc:8080'
    scheme: https
    server_ca_secret: shop/ca
    server_sni: api.internal
    server_verify: {hosts: [api.internal]}
    forward_rules: [{hook: Forward, action: {setHost: api.internal}}]
    fallback: {upstream: 'sorry.internal:80'}
    backend_defaults: [scheme]
    weight: 2
