# Values for each annotation that its row calls exact, by dialect. TestExactRows reads this file.
#
# Each value of a row has to give other routes than the rest, and than the absent annotation.
# The exceptions are written as {REASON: [values that mean the same]}, where ~ is the absent one.
# {lost: [...]} lists values that must not be exact. {each: "a b"} stands for that list and for
# each list that lacks one of its items. The reasons are model-labelled.
#
# "with" has the other annotations of the Ingress, "path" replaces its path /a, "plain" leaves out
# spec.tls, and "main" adds another Ingress with the same paths.

nginx:
- rows:
    rewrite-target: [/, /x, "https://other.example/"]
    upstream-vhost: [x.example, y.example, {the client's Host is the default: [~, $http_host]}, {lost: [$host, $server_name]}]
    server-alias: [{each: "x.example,y.example"}]
    app-root: [/x, /y]
    from-to-www-redirect: &off [true, {default: [~, false]}]
    relative-redirects: &onlyOff [{default: [~, false]}, {lost: [true]}]
    temporal-redirect: &urls ["https://x.example/", "https://y.example/", "https://x.example/?q"]
    permanent-redirect: *urls
    ssl-redirect: &on [false, {default: [~, true]}]
    preserve-trailing-slash: *onlyOff
    use-port-in-redirects: *onlyOff
    affinity: [cookie]
    backend-protocol: [HTTPS, GRPC, GRPCS, {default: [~, HTTP]}]
    proxy-body-size: &sizes [0, 2m, {one size: [8m, 8192k]}]
    proxy-ssl-server-name: &onlyOffWord [{default: [~, "off"]}, {lost: ["on"]}]
    proxy-ssl-verify: *onlyOffWord
    proxy-http-version: [{default: [~, "1.1"]}, {lost: ["1.0"]}]
    proxy-redirect-from: [{default: [~, "off"]}, {lost: [default, /x]}]
    proxy-cookie-path: [/x /y, /x /z, /w /y, {default: [~, "off"]}]
    proxy-cookie-domain: [x.example y.example, x.example z.example, {default: [~, "off"]}]
    enable-cors: *off
    custom-headers: [default/one, default/two]
    connection-proxy-header: [close, keep-alive]
    ssl-passthrough: *onlyOff
    default-backend: [a, b]
    mirror-target: ["https://x.example$request_uri", "http://x.example$request_uri", "https://x.example/y", {lost: ["https://x.example"]}]
    limit-connections: &limits [1, 2, {zero is no limit: [~, 0]}]
    limit-rpm: *limits
    limit-rps: *limits
    allowlist-source-range: &allowed [{each: "10.0.0.0/8,192.0.2.1"}, 0.0.0.0/0, {everyone is admitted: [~, "0.0.0.0/0,::/0"]}]
    whitelist-source-range: *allowed
    denylist-source-range: &networks [{each: "10.0.0.0/8,192.0.2.1"}]
    auth-url: *urls
    auth-tls-secret: &secrets [default/one, default/two]
    enable-modsecurity: *onlyOff
    proxy-connect-timeout: &seconds [1, 2, {lost: [0, 9999999]}]
    proxy-read-timeout: *seconds
    proxy-send-timeout: *seconds
    proxy-next-upstream: &failures
    - each: error timeout non_idempotent http_403 http_404 http_429 http_500 http_502 http_503 http_504
    - "off"
    - default: [~, error timeout, timeout error]
    - lost: [invalid_header, error timeout invalid_header]
    proxy-next-upstream-timeout: &within [1, 2, {default: [~, 0]}]
    proxy-next-upstream-tries: [0, 1, 2, {default: [~, 3]}]
    proxy-request-buffering: &onWord ["off", {default: [~, "on"]}, {lost: [false]}]
- path: /a.c
  rows: {use-regex: *off}
- plain: true
  rows: {force-ssl-redirect: *off}
- with: {rewrite-target: /}
  rows: {x-forwarded-prefix: [/x, /y]}
- with: {temporal-redirect: "https://x.example/"}
  rows: {temporal-redirect-code: [301, 307, {default: [~, 302]}]}
- with: {permanent-redirect: "https://x.example/"}
  rows: {permanent-redirect-code: [302, 308, {default: [~, 301]}]}
- main: true
  with: {canary-weight: 10}
  rows: {canary: *off}
- main: true
  with: {canary: true, canary-weight: 10, canary-by-header: x}
  rows:
    canary-by-cookie: &names [x, y]
    canary-by-header: *names
    canary-by-header-pattern: [x, x+y]
    canary-by-header-value: *names
    canary-weight: [1, 100, {default: [~, 0]}]
    canary-weight-total: [200, 1000, {default: [~, 100]}]
    affinity-canary-behavior: [{default: [~, sticky]}, {lost: [legacy]}]
- with: {affinity: cookie}
  rows:
    session-cookie-domain: &hosts [x.example, y.example]
    session-cookie-expires: &lifetimes [1, 2, {lost: [0]}]
    session-cookie-max-age: *lifetimes
    session-cookie-name: &cookies [x, y, {default: [~, INGRESSCOOKIE]}]
    session-cookie-path: [/x, /y]
    session-cookie-samesite: [None, Strict, {browsers ignore letter case: [Lax, lax]}]
    session-cookie-secure: *off
- with: {proxy-redirect-from: /x}
  rows: {proxy-redirect-to: [/y, /z, {nothing is mapped: [~, "off"]}]}
- with: {enable-cors: true, cors-allow-origin: "https://x.example"}
  rows:
    cors-allow-origin: &origins [{each: "https://x.example,https://y.example"}, {default: [~, "*"]}]
    cors-allow-methods: &methods [{each: "PUT,DELETE"}]
    cors-allow-headers: &headers [{each: "X-A,X-B"}]
    cors-allow-credentials: *on
    cors-expose-headers: *headers
    cors-max-age: [0, 1, {default: [~, 1728000]}]
- with: {default-backend: b, custom-http-errors: 404}
  rows:
    custom-http-errors: [{each: "404,503"}]
    disable-proxy-intercept-errors: *off
- with: {mirror-target: "https://x.example$request_uri"}
  rows:
    mirror-host: [y.example, $http_host, {the target's host is the default: [~, x.example]}, {lost: [$host]}]
    mirror-request-body: *onWord
- with: {limit-rps: 1}
  rows:
    limit-burst-multiplier: [1, 2, {default: [~, 5]}]
    limit-allowlist: *networks
- with: {auth-type: basic, auth-secret: one, allowlist-source-range: 10.0.0.0/8}
  rows:
    auth-type: [basic]
    auth-realm: *names
    auth-secret: &users [two, {the namespace is the Ingress's: [one, default/one]}]
    auth-secret-type: [auth-map, {default: [~, auth-file]}]
    satisfy: [any, {default: [~, all]}]
- with: {auth-url: "http://login.example/", auth-signin: "https://login.example/"}
  rows:
    auth-method: [POST, HEAD]
    auth-proxy-set-headers: [default/one, default/two]
    auth-request-redirect: *urls
    auth-response-headers: *headers
    auth-signin: *urls
    auth-signin-redirect-param: [x, y, {default: [~, rd]}]
- with: {auth-tls-secret: default/one}
  rows:
    auth-tls-verify-client: &verification [optional, {default: [~, "on"]}, {lost: ["off", optional_no_ca]}]
    auth-tls-match-cn: [CN=x, CN=y]
    auth-tls-error-page: *urls
    auth-tls-pass-certificate-to-upstream: *off
    auth-tls-verify-depth: [2, 3, {default: [~, 1]}]

nginxorg:
- rows:
    mergeable-ingress-type: [{the controller rejects both for an Ingress with paths and TLS: [master, minion]}]
    path-regex: [case_insensitive, exact, {a plain path begins the same requests: [~, case_sensitive]}]
    listen-ports: [{default: [~, 80]}, {lost: [8080, "80,8080"]}]
    listen-ports-ssl: [{default: [~, 443]}, {lost: [8443]}]
    rewrites: [serviceName=a rewrite=/x, serviceName=a rewrite=/y, serviceName=b rewrite=/x, serviceName=a rewrite=/x;serviceName=b rewrite=/x]
    rewrite-target: [/x, /y]
    app-root: [/x, /y]
    ssl-redirect: *on
    redirect-to-https: *off
    http-redirect-code: [302, 307, 308, {default: [~, 301]}]
    ssl-services: [{each: "a,b"}]
    grpc-services: [{each: "a,b"}]
    sticky-cookie-services:
    - serviceName=a x
    - serviceName=a y
    - serviceName=b x
    - serviceName=a x;serviceName=b x
    - serviceName=a x expires=1h
    - serviceName=a x path=/x
    - serviceName=a x domain=x.example
    - serviceName=a x samesite=lax
    - serviceName=a x secure
    - serviceName=a x httponly
    - lost: [serviceName=a x expires=max, serviceName=a x expires=0, serviceName=a x partitioned]
    client-max-body-size: *sizes
    proxy-connect-timeout: &times [1s, {one time: [2m, 120s]}, {lost: [0s, 30d]}]
    proxy-read-timeout: *times
    proxy-send-timeout: *times
    proxy-next-upstream: *failures
    proxy-next-upstream-timeout: *within
    proxy-next-upstream-tries: *within
    hsts: *off
    nsm.nginx.com/internal-route: *onlyOff
    appprotect.f5.com/app-protect-enable: *onlyOff
    limit-req-rate: [1r/s, 2r/s, 1r/m]
    basic-auth-secret: [one, two]
- with: {hsts: true}
  rows:
    hsts-max-age: [0, 1, {default: [~, 2592000]}]
    hsts-include-subdomains: *off
    hsts-behind-proxy: *off
- with: {proxy-redirect-from: /x, proxy-redirect-to: /y}
  rows:
    proxy-redirect-from: [/x, /z, {nginx's default: [~, default]}, {lost: ["off"]}]
    proxy-redirect-to: [/y, /z]
- with: {limit-req-rate: 1r/s}
  rows:
    limit-req-burst: *within
    limit-req-dry-run: *off
    limit-req-key: ["${request_uri}", {default: [~, "${binary_remote_addr}"]}]
    limit-req-reject-code: [403, 503]
- with: {basic-auth-secret: one}
  rows: {basic-auth-realm: *names}

haproxy:
- rows:
    path-rewrite: [/x, /y, '/a(.*) /x\1', "/a /x\n/b /y"]
    set-host: *hosts
    request-set-header: &lines [X-A 1, X-A 2, X-B 1, "X-A 1\nX-B 1"]
    response-set-header: *lines
    request-redirect: ["x.example:81", "https://x.example", y.example, {http is the default: [x.example, "http://x.example"]}]
    ssl-redirect: *on
    ssl-redirect-code: &statuses [301, 303, {default: [~, 302]}]
    ssl-redirect-port: [443, 444, {default: [~, 8443]}]
    server-ssl: *off
    server-ca: *secrets
    allow-list: *allowed
    whitelist: *allowed
    deny-list: *networks
    client-ca: *secrets
    cors-enable: *off
    rate-limit-requests: [1, 2]
    cookie-persistence: [x, y, {lost: [x nocache]}]
    server-proto: [h2, h1] # h1 is the controller's default, but without it the gateway sends gRPC in HTTP/2
    timeout-server: &inactivity [0s, 1s, {one time: [2m, 120s]}, {lost: [30d]}]
    ssl-passthrough: *onlyOff
- with: {request-redirect: x.example}
  rows: {request-redirect-code: *statuses}
- with: {auth-type: basic-auth, auth-secret: one}
  rows: {auth-type: [basic-auth], auth-secret: *users, auth-realm: *names}
- with: {cors-enable: true, cors-allow-origin: x, cors-respond-to-options: true}
  rows:
    cors-allow-origin: [x, y, {default: [~, "*"]}]
    cors-allow-methods: *methods
    cors-allow-headers: *headers
    cors-allow-credentials: *off
    cors-max-age: [0s, 1m, {default: [~, 5s]}]
    cors-respond-to-options: *off
- with: {rate-limit-requests: 1}
  rows:
    rate-limit-period: [2s, 1m, {default: [~, 1s]}]
    rate-limit-status-code: [429, 503, {default: [~, 403]}]
    rate-limit-whitelist: *networks
- with: {cookie-persistence-no-dynamic: x}
  rows: {cookie-persistence: [{lost: [y]}]}

haproxy-ingress:
- path: /a.c
  rows: {path-type: [exact, prefix, regex, {default: [~, begin]}]}
- rows:
    rewrite-target: [/x, /y]
    server-alias: [{each: "x.example,y.example"}]
    app-root: [/x, /y]
    redirect-to: *urls
    redirect-from: *hosts
    ssl-redirect: *on
    headers: *lines
    backend-protocol:
    - default: [~, h1, http]
    - aliases in the controller: [h1-ssl, https]
    - h2
    - h2-ssl
    - grpc # an alias of h2 in the controller, but the gateway buffers no request for it
    - grpcs
    secure-backends: *off
    proxy-body-size: [unlimited, 2m, {one size: [8m, 8192k]}]
    http-passthrough: *onlyOff
    allowlist-source-range: *allowed
    whitelist-source-range: *allowed
    denylist-source-range: *networks
    auth-secret: *users
    auth-tls-secret: *secrets
    limit-connections: [1, 2]
    limit-rps: [1, 2]
    affinity: [cookie]
    cors-enable: *off
    proxy-protocol: [{default: [~, "no"]}, {lost: [v1, v2]}]
    timeout-connect: *inactivity
    timeout-server: *inactivity
    ssl-passthrough: *onlyOff
- plain: true
  with: {ssl-always-add-https: true}
  rows: {ssl-always-add-https: *off, ssl-always-follow-redirect: *on}
- with: {secure-backends: true}
  rows:
    secure-verify-ca-secret: *secrets
    secure-sni: [x.example, y.example, {lost: [host, sni]}]
- with: {auth-secret: one}
  rows:
    auth-type: [{auth-secret alone asks for it: [~, basic]}]
    auth-realm: *names
- with: {auth-tls-secret: one}
  rows: {auth-tls-verify-client: *verification}
- with: {limit-rps: 1}
  rows: {limit-whitelist: *networks}
- with: {affinity: cookie}
  rows:
    session-cookie-domain: *hosts
    session-cookie-keywords:
    - each: indirect nocache httponly secure
    - default: [~, indirect nocache httponly]
    - lost: [httponly, indirect nocache httponly preserve]
    session-cookie-name: *cookies
    session-cookie-same-site: *off
    session-cookie-strategy: [{default: [~, insert]}, {lost: [rewrite, prefix]}]
- with: {affinity: cookie, session-cookie-strategy: prefix}
  rows: {session-cookie-name: [{lost: [x]}]}
- with: {cors-enable: true, cors-allow-origin: "https://x.example"}
  rows:
    cors-allow-origin: *origins
    cors-allow-origin-regex: [{each: "^https://y ^https://z"}]
    cors-allow-methods: *methods
    cors-allow-headers: *headers
    cors-allow-credentials: *off
    cors-expose-headers: *headers
    cors-max-age: [0, 1, {default: [~, 86400]}]

traefik:
- rows:
    router.middlewares: [{each: "default-one@kubernetescrd,default-two@kubernetescrd"}]
    router.tls: *onlyOff
    rule-type: [Path, PathStrip, PathPrefixStrip, {default: [~, PathPrefix]}]
    rewrite-target: [/x, /y]
    preserve-host: *on
    protocol: [https, h2c, {the default for port 80: [~, http]}]
    redirect-entry-point: [https, {lost: [websecure, other]}]
    app-root: [/x, /y]
    whitelist-source-range: *allowed
    ssl-redirect: *onlyOff
    ssl-temporary-redirect: *onlyOff
    frame-deny: *onlyOff
    content-type-nosniff: *onlyOff
    browser-xss-filter: *onlyOff
    pass-tls-cert: *onlyOff
- path: /a.c
  rows: {router.pathmatcher: [Path, PathRegexp, {default: [~, PathPrefix]}]}
- main: true
  rows:
    router.priority: &ranks [{both are above the other Ingress: [1000, 2000]}, {the other Ingress wins: [~, 0, 1]}]
    priority: *ranks
- with: {redirect-regex: "^https://shop.example/a$", redirect-replacement: "https://x.example/"}
  rows:
    redirect-permanent: *off
    redirect-regex: ["^https://shop.example/a$", "^https://shop.example/ab$"]
    redirect-replacement: *urls

kong:
- rows:
    strip-path: *off
    preserve-host: *on
    rewrite: [/x, /y]
    path-handling: [{default: [~, v0]}, {lost: [v1]}]
    host-aliases: [{each: "x.example,y.example"}]
    methods: *methods
    headers.x-a: [{each: "x,y"}, "~*x"]
    protocols: [http, https, {default: [~, "http,https"]}, {lost: [grpc, grpcs, "http,grpc", ws, wss]}]
    ingress.kubernetes.io/force-ssl-redirect: *off
    request-buffering: *on
- path: /~/a.c
  rows: {regex-prefix: [/~/a, {default: [~, /~]}]}
- path: /~/a.c
  main: true
  rows: {regex-priority: [{both are above the other Ingress: [1, 2]}, {the other Ingress wins: [~, 0, -1]}]}
- with: {headers.x-a: "x,y;z"}
  rows: {headers-separator: [";", "|", {default: [~, ","]}]}
- with: {protocols: https}
  rows: {https-redirect-status-code: [301, 302, 307, 308, {default: [~, 426]}]}

contour:
- rows:
    ingress.kubernetes.io/force-ssl-redirect: *off
    kubernetes.io/ingress.allow-http: *on
    response-timeout: &durations [1s, infinity, {one time: [2m, 120s]}, {zero asks for the default: [~, 0s]}]
    retry-on:
    - each: gateway-error,retriable-4xx
    - reset
    - 5xx includes the others: [5xx, "5xx,gateway-error,reset"]
    - lost: [connect-failure, "5xx,refused-stream", reset-before-request, retriable-status-codes, cancelled]
- with: {retry-on: 5xx}
  rows:
    num-retries: [-1, 2, {one retry is the default: [~, 0, 1]}]
    per-try-timeout: *durations

bfe:
- rows:
    rewrite-url.host: ['[{"params": "x.example"}]', '[{"params": "y.example"}]']
    rewrite-url.path: ['[{"params": "/x"}]', '[{"params": "/y"}]']
    rewrite-url.query-add: ['[{"params": {"x": "1"}}]', '[{"params": {"x": "2"}}]']
    router.header: &conditions ["x: 1", "x: 2", "y: 1"]
    router.cookie: *conditions
    redirect.url-set: *urls
    redirect.url-from-query: *names
    redirect.url-prefix-add: ["https://x.example", "https://y.example"]
    redirect.scheme-set: [http, https]
    balance.weight: ['{"a": {"a": 1, "b": 1}}', {one share: ['{"a": {"a": 1, "b": 4}}', '{"a": {"a": 20, "b": 80}}']}]
    bfe-ingress-status: [{the controller only writes it: [~, x, y]}]
- with: {redirect.url-set: "https://x.example/"}
  rows: {redirect.response-status: *statuses}
