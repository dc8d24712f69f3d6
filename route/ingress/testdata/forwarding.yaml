# Each case has the annotations of an Ingress and of its Service, the spec of a
# Middleware, or the spec of an HTTPProxy. "want" is part of the entry's JSON.
controllers:
- &nginx {class: nginx, prefix: nginx.ingress.kubernetes.io/}
- &tech {class: haproxy, prefix: haproxy.org/}
- &community {class: haproxy-ingress, prefix: haproxy-ingress.github.io/}
- &traefik {class: traefik, prefix: traefik.ingress.kubernetes.io/}
- &contour {class: contour, prefix: projectcontour.io/}
- &kong {class: kong, prefix: konghq.com/}

cases:
- <<: *nginx
  name: the controller's defaults are not written
- <<: *nginx
  name: timeouts and gRPC
  ingress: {proxy-connect-timeout: 1, proxy-read-timeout: 2, proxy-send-timeout: 99999999999, backend-protocol: grpcs}
  want: {timeouts: {connect: 1s, read: 2s, write: 596h31m23.647s}, protocol: grpc}
- <<: *nginx
  name: retry conditions
  ingress: {proxy-next-upstream: http_503 error non_idempotent, proxy-next-upstream-timeout: 9}
  want: {retry: {attempts: 3, on_reset: true, on_status: [503], non_idempotent: true, within: 9s}}
- <<: *nginx
  name: tries alone
  ingress: {proxy-next-upstream-tries: 5}
  want: {retry: {attempts: 5, on_reset: true, on_timeout: true}}
- <<: *nginx
  name: no retries
  ingress: {proxy-next-upstream: "off"}
  want: {retry: {attempts: 1}}
- <<: *nginx
  name: the cookie has the path of the Ingress
  ingress: {affinity: cookie, session-cookie-expires: 60, session-cookie-samesite: lax}
  want: {affinity: {cookie: INGRESSCOOKIE, path: /app, max_age: 1m0s, http_only: true, same_site: Lax}}
- <<: *nginx
  name: an invalid origin is skipped
  ingress: {enable-cors: true, cors-allow-origin: "https://a, https://b/, https://*.c", cors-allow-methods: PUT, cors-allow-headers: X, cors-max-age: 0}
  problems: [nginx-cors-origin]
  want:
    cors: {allow_origins: ["https://a", "https://*.c"], single_label: true, allow_methods: PUT, allow_headers: X,
      allow_credentials: true, max_age: -1, preflight_status: 204, forward_denied: true, any_options: true}
- <<: *nginx
  name: invalid values
  ingress: {proxy-read-timeout: 60s, proxy-next-upstream: http_418, affinity: cookie, session-cookie-name: a b}
  problems: [nginx-value, nginx-value, nginx-value]

- <<: *tech
  name: the Service overrides
  ingress: {timeout-server: 1m, cookie-persistence: c}
  service: {timeout-server: 500, server-proto: h2}
  want: {timeouts: {read: 500ms, write: 500ms}, protocol: http2, affinity: {cookie: c, path: /}}
- <<: *tech
  name: preflights are forwarded by default
  ingress: {cors-enable: true}
  want: {cors: {allow_origins: ["*"], allow_methods: "*", allow_headers: "*", max_age: 5, any_options: true}}
- <<: *tech
  name: the origin is an expression
  ingress: {cors-enable: true, cors-allow-origin: "^https://(a|b)$", cors-allow-methods: put, cors-max-age: 1m, cors-respond-to-options: true}
  want:
    cors: {allow_origin_patterns: ["^https://(a|b)$"], allow_methods: PUT, allow_headers: "*", max_age: 60, preflight_status: 204, any_options: true}

- <<: *community
  name: a timeout needs a unit, and zero is unlimited
  ingress: {timeout-connect: 5, timeout-server: 0s, backend-protocol: h2-ssl}
  problems: [haproxy-value]
  want: {timeouts: {read: none, write: none}, protocol: http2}
- <<: *community
  name: the Service sets only options
  ingress: {affinity: cookie, session-cookie-same-site: true, cors-enable: true, cors-allow-methods: PUT, cors-allow-headers: X}
  service: {session-cookie-name: c, cors-allow-origin-regex: a b}
  problems: [haproxy-defect]
  want:
    affinity: {cookie: c, path: /, secure: true, http_only: true, same_site: None}
    cors: {allow_origin_patterns: [a, b], allow_methods: PUT, allow_headers: X, max_age: 86400, reflect: true, preflight_status: 204, any_options: true}
- <<: *community
  name: the Service turns CORS off
  ingress: {cors-enable: true}
  service: {cors-enable: false}
- <<: *community
  name: the application's cookie is not overwritten
  ingress: {affinity: cookie, session-cookie-name: JSESSIONID, session-cookie-strategy: prefix}
  problems: [haproxy-not-translated]

- <<: *traefik
  name: an option implies the cookie
  service: {service.sticky.cookie.name: c, service.sticky.cookie.maxage: 5, service.serversscheme: h2c}
  want: {affinity: {cookie: c, path: /, max_age: 5s}, protocol: http2}
- <<: *traefik
  name: affinity of version 1
  service: {affinity: true, session-secure: true}
  want: {affinity: {path: /, secure: true}}
- <<: *traefik
  name: retry
  middleware: {retry: {attempts: 4, initialInterval: 100ms, timeout: 3, status: [502-504, "429", "503"]}}
  want: {retry: {attempts: 4, backoff: 100ms, within: 3s, on_status: [429, 502, 503, 504]}}
- <<: *traefik
  name: malformed retry
  middleware: {retry: {attempts: many}}
  problems: [traefik-middleware]
- <<: *traefik
  name: CORS has no wildcard hosts
  middleware:
    headers: {accessControlAllowOriginList: ["https://a", "https://*.b"], accessControlAllowOriginListRegex: [c],
      accessControlAllowMethods: [GET, PUT], accessControlMaxAge: 9, addVaryHeader: true}
  problems: [traefik-value]
  want: {cors: {allow_origins: ["https://a"], allow_origin_patterns: [c], allow_methods: "GET,PUT", max_age: 9, preflight_status: 200}}
- <<: *traefik
  name: malformed CORS
  middleware: {headers: {accessControlAllowOriginList: "*"}}
  problems: [traefik-value]

- <<: *contour
  name: annotations
  ingress: {request-timeout: infinity, retry-on: gateway-error, per-try-timeout: 150ms}
  service: {upstream-protocol.h2c: 80}
  want:
    protocol: http2
    timeouts: {request: none, attempt: 150ms}
    retry: {attempts: 2, on_reset: true, on_timeout: true, on_status: [502, 503, 504], non_idempotent: true}
- <<: *contour
  name: HTTPProxy
  proxy:
    virtualhost: {fqdn: h, corsPolicy: {allowOrigin: ["https://a", 'https://.*\.b'], allowMethods: [PUT], maxAge: 10m}}
    routes:
    - services: [{name: a, port: 80, protocol: h2}]
      timeoutPolicy: {response: 1s, idle: 2s}
      retryPolicy: {count: 3, retryOn: [retriable-status-codes], retriableStatusCodes: [429]}
      loadBalancerPolicy: {strategy: Cookie}
  want:
    protocol: http2
    timeouts: {request: 1s, read: 2s, write: 2s}
    retry: {attempts: 4, on_status: [429], non_idempotent: true}
    affinity: {cookie: X-Contour-Session-Affinity, path: /, http_only: true}
    cors: {allow_origins: ["https://a"], allow_origin_patterns: ['^(?:https://.*\.b)$'], allow_methods: PUT, max_age: 600,
      reflect: true, preflight_status: 200, forward_denied: true}
- <<: *contour
  name: a malformed policy affects only itself
  proxy:
    virtualhost: {fqdn: h, corsPolicy: {allowOrigin: "*"}}
    routes: [{services: [{name: a, port: 80}], timeoutPolicy: {response: soon}, retryPolicy: {count: -1}}]
  problems: [contour-value, contour-value]
  want: {retry: {attempts: 1}}

- <<: *kong
  name: Service
  service: {connect-timeout: 1, read-timeout: 2000, write-timeout: 3, retries: 2, protocol: grpc}
  want: {timeouts: {connect: 1ms, read: 2s, write: 3ms}, retry: {attempts: 3, on_reset: true, on_timeout: true}, protocol: grpc}
