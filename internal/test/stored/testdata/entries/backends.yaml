- source: {kind: Ingress, namespace: shop, name: web, rule: 1, path: 2, part: canary}
  host: shop.example
  path: /api
  priority: 3
  when:
    scheme: https
    methods: [GET, HEAD]
    headers:
    - {name: x-equals, test: Equals, value: v1}
    - {name: x-beginswith, test: BeginsWith, value: v1}
    - {name: x-matches, test: Matches, value: '^v[0-9]+$'}
    - {name: x-present, test: Present}
    - {name: x-absent, test: Absent}
    - {name: x-notequals, test: NotEquals, value: v1}
    - {name: x-notbeginswith, test: NotBeginsWith, value: v1}
    - {name: x-notmatches, test: NotMatches, value: '^v[0-9]+$'}
    cookies: [{name: session, test: Present}]
    query: [{name: version, value: 1.10}]
  service: {namespace: shop, name: api, port: 8080, port_name: web}
  upstream: 'api.shop.svc:8080'
  scheme: https
  protocol: http1
  server_ca_secret: shop/ca
  server_sni: api.internal
  server_verify: {ca: shop/roots, hosts: [api.internal], uris: ['spiffe://shop/api']}
  forward_rules: [{hook: Forward, action: {setHost: api.internal}}]
  balance: {key: '$remote_addr', subset: 3}
  fallback: {upstream: 'sorry.internal:80', scheme: http}
  backend_defaults: [scheme]
  strip_prefix: /api
  rules: [{order: 2, action: {addQuery: [via, gateway]}}]
  request_headers: {X-Team: shop, X-Version: 1.10}
  response_headers:
  - {op: set, name: Cache-Control, value: no-store}
  - {op: add, name: Vary, value: Cookie}
  - {op: remove, name: Server}
  max_body_size: 8m
  back:
  - {kind: Location, from: /, to: /api/}
  - {kind: CookiePath, from: /app, to: /api}
  - {kind: CookieDomain, from: api.internal, to: shop.example}
  extra_directives: ['proxy_buffering off;']
- host: shop.example
  path: /pools
  max_body_size: -1
  backends:
  - addresses: ['127.0.0.1:9002', '127.0.0.1:9001']
    scheme: https
    weight: 90
    protocol: http2
    server_skip_verify: true
    balance: {least_request: true}
    request_headers: {X-Pool: stable}
    response_headers: {X-Served-By: stable}
  - {upstream: 'canary.internal:80', protocol: grpc}
  - {upstream: 'gone.internal:80', weight: 5, invalid: true, invalid_status: 503}
  - {upstream: 'drained.internal:80', weight: 0}
- host: types.example
  path: /a
  path_type: Prefix
  upstream: 'web.internal:80'
  max_body_size: 1000
- {host: types.example, path: /b, path_type: Exact, upstream: 'web.internal:80'}
- {host: types.example, path: /c, path_type: TextPrefix, upstream: 'web.internal:80'}
- {host: types.example, path: '/d[0-9]+', path_type: Regex, upstream: 'web.internal:80'}
- {host: types.example, path: '/e[0-9]+', path_type: RegexFirst, upstream: 'web.internal:80'}
- {host: types.example, path: '/users/{id}', path_type: Template, upstream: 'web.internal:80'}
- host: shop.example
  path: /old
  redirect:
    status: 301
    status_other: 308
    rules: [{action: {replacePathPrefix: [/old, /new]}}]
    listener_port: true
- {host: shop.example, path: /help, redirect: {location: 'https://help.example/', only_get: true}}
- {host: shop.example, path: /out, redirect: {from_query: next, hosts: [partner.example]}}
- host: shop.example
  path: /blog
  redirect: {pattern: '^https://shop\.example/blog/(.*)', template: 'https://blog.example/$1'}
