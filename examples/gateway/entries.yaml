# Plain http only redirects. If you give entries a host, repeat this one for each.
- when: {scheme: http}
  priority: 1
  redirect:
    status: 308
    rules: [{action: {setScheme: https}}, {action: {setPort: 8443}}]

# The shop has two pools. The canary gets a tenth of the new visitors, and a cookie keeps each on one server.
- path: /
  backends:
  - {addresses: [127.0.0.1:9001, 127.0.0.1:9002], weight: 90}
  - {addresses: [127.0.0.1:9003, 127.0.0.1:9004], weight: 10}
  affinity: {cookie: route, secure: true, http_only: true}
  retry: {attempts: 3, on_status: [503]}

# Policies apply in order, so the limit also counts wrong passwords.
- path: /admin
  addresses: [127.0.0.1:9001, 127.0.0.1:9002]
  policies:
  - rate_limit: {requests: 60, seconds: 60, burst: 10}
  - access: {basic: {users: staff, realm: Admin}}

# The relative links of /files/ would break without its final slash.
- path: /files
  path_type: Exact
  redirect: {status: 301, rules: [{action: {setPath: /files/}}]}
- path: /files
  strip_prefix: /files
  upstream: 127.0.0.1:9005
