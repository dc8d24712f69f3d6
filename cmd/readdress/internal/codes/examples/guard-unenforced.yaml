# readdress lint entries.yaml
- path: /admin
  upstream: 127.0.0.1:9001
  policies: [{access: {basic: {users: staff}}}]
