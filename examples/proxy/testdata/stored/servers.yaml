- path: /shop
  user: {cookie: session}
  backends:
  - {name: stable, weight: 90, servers: [127.0.0.1:9001, 127.0.0.1:9003]}
  - {name: 127.0.0.1:9002, weight: 10}
- path: /api
  user: {header: X-User}
