- host: shop.example
  upstream: 'web.internal:80'
  path: /a
  timeouts: {request: 1m30s, attempt: 20s, connect: 500ms, read: none, write: 10s}
  retry:
    attempts: 3
    on_reset: true
    on_timeout: true
    on_status: [502, 503]
    backoff: 25ms
    within: 5s
  affinity:
    cookie: sticky
    path: /a
    domain: shop.example
    max_age: 1h
    secure: true
    http_only: true
    same_site: Lax
    expires: 2h
  cors:
    allow_origins: ['https://*.shop.example']
    allow_origin_patterns: ['^https://app[0-9]\.example$']
    allow_methods: 'GET, PUT'
    allow_headers: X-Token
    expose_headers: X-Count
    max_age: 600
    preflight_status: 200
    single_label: true
    reflect: true
    any_options: true
    skip_redirect: true
  request_templates: [{name: X-Client, value: '$remote_addr'}]
  response_templates: [{name: X-Host, value: '$host'}]
  verbatim: {location: true, cookie_path: true}
  send_prefix: true
  hsts: 'max-age=31536000'
  compression: [{encoding: gzip, level: 5, min_length: 256, types: [text/html], skip_agents: MSIE}]
  defaults: [timeouts.connect]
  error_pages:
  - backend: {upstream: 'errors.internal:80'}
    status: [404, 503]
    intercept: true
    no_endpoints: true
  mirrors:
  - backend: {upstream: 'shadow.internal:80'}
    percent: 12.5
    host: shadow.example
    target: /copy
    no_body: true
- host: shop.example
  upstream: 'web.internal:80'
  path: /b
  retry: {on_reset: true, non_idempotent: true}
  affinity: {cookie: sticky, http_only: true, secure_over_tls: true}
  cors:
    allow_origins: ['https://shop.example']
    allow_credentials: true
    reflect: true
    before_redirect: true
  verbatim: {location: true, cookie_domain: true}
  buffer_request: true
  error_pages:
  - {backend: {upstream: 'errors.internal:80'}, status: [500], intercept: true, keep_status: true}
- host: shop.example
  upstream: 'web.internal:80'
  path: /c
  retry: {}
  cors: {allow_origins: ['*'], forward_denied: true, any_options: true, before_redirect: true}
- host: shop.example
  upstream: 'web.internal:80'
  path: /d
  cors: {allow_origins: ['*'], skip_redirect: true}
- {host: shop.example, path: /gone, response: {status: 410, text: It is gone.}}
- host: shop.example
  path: /admin
  closed: guard-dropped
  backends: [{upstream: 'admin.internal:80', invalid: true}]
