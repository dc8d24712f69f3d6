- host: shop.example
  upstream: 'web.internal:80'
  path: /p0
  policies:
  - origin: auth-url
    handled: true
    access:
      allow: [192.0.2.0/24, '2001:db8::1']
      deny: [192.0.2.7]
      address_header: X-Forwarded-For
      status: 404
      any: true
      withhold: [X-Admin]
      basic:
        secret: {namespace: shop, name: logins}
        key: auth
        realm: Staff only
        user_header: X-User
        lenient: true
      external:
        url: 'https://auth.internal/check'
        method: POST
        request_headers: [Cookie]
        response_headers: [X-Email]
        sign_in: 'https://auth.example/start'
        return_to: '$scheme://$host$request_uri'
        set_headers: {X-Site: '$host'}
        cookies_on_success: true
        cache_seconds: {200: 60, 401: 5}
        cache_key: '$http_authorization'
- host: shop.example
  upstream: 'web.internal:80'
  path: /p1
  policies: [{access: {basic: {users: staff}}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p2
  policies: [{access: {external: {url: 'http://auth.internal/', forward: true}}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p3
  policies:
  - client_certificate:
      ca: [{namespace: shop, name: clients}]
      optional: true
      depth: 2
      subject: 'O=Shop'
      error_page: 'https://shop.example/denied'
      headers: true
- host: shop.example
  upstream: 'web.internal:80'
  path: /p4
  policies:
  - {client_certificate: {ca: [{namespace: shop, name: partners}], any_ca: true, headers: true}}
- host: shop.example
  upstream: 'web.internal:80'
  path: /p5
  policies:
  - {client_certificate: {ca: [{namespace: shop, name: staff}], headers: true, pass_on: true}}
- host: shop.example
  upstream: 'web.internal:80'
  path: /p6
  policies: [{header_block: {header: User-Agent, values: [badbot], patterns: ['(?i)crawler']}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p7
  policies:
  - rate_limit:
      requests: 10
      seconds: 0.5
      burst: 20
      scope: shop/api
      per_route: true
      exempt: [198.51.100.0/24]
      status: 503
- host: shop.example
  upstream: 'web.internal:80'
  path: /p8
  policies: [{rate_limit: {requests: 100, seconds: 60, burst: 5, shared: true}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p9
  policies:
  - connection_limit: {max: 5, scope: shop/uploads, per_route: true, exempt: [198.51.100.7], status: 509}
- host: shop.example
  upstream: 'web.internal:80'
  path: /p10
  policies: [{connection_limit: {max: 50, shared: true}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p11
  policies: [{opaque: {name: enable-modsecurity, value: 'true'}}]
- host: shop.example
  upstream: 'web.internal:80'
  path: /p12
  policies: [{opaque: {name: limit-rate, limit: true}}]
