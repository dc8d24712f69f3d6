# Plain http only redirects. Each host needs such an entry, whose priority puts it before longer paths.
- host: localhost
  when: {scheme: http}
  priority: 1
  redirect:
    status: 308
    rules: [{action: {setScheme: https}}, {action: {setPort: 8443}}]

# Entries inherit nothing from each other, so the anchors &site and &shop name what they share.
- &shop
  <<: &site
    host: localhost
    hsts: max-age=60 # in seconds; a real site has 31536000
    error_pages: [{status: [502, 504], keep_status: true, backend: {upstream: 127.0.0.1:9006}}]
  path: /
  # The canary pool gets a tenth of the new visitors, and a cookie keeps each on one server.
  backends:
  - {addresses: [127.0.0.1:9001, 127.0.0.1:9002], weight: 90}
  - {addresses: [127.0.0.1:9003, 127.0.0.1:9004], weight: 10}
  affinity: {cookie: route, path: /, secure: true, http_only: true}
  retry: {attempts: 3, on_status: [503]}

# Policies apply in order, so the limit also counts wrong passwords.
- <<: *shop
  path: /admin
  policies:
  - rate_limit: {requests: 60, seconds: 60, burst: 10}
  - access: {basic: {users: staff, realm: Admin}}

# The relative links of /files/ would break without its final slash.
- <<: *site
  path: /files
  path_type: Exact
  redirect: {status: 301, rules: [{action: {setPath: /files/}}]}
- <<: *site
  path: /files
  strip_prefix: /files
  upstream: 127.0.0.1:9005
