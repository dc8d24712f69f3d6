- ref:
    kind: 0
    namespace: team-a
    name: db
  hosts:
    - db.example
    - '*.db.example'
  addresses:
    - 192.0.2.7/32
    - 2001:db8::/64
  exportto:
    - .
    - team-b
  created: 1767225600
- ref:
    kind: 1
    namespace: team-b
    name: web
  hosts:
    - web.team-b.svc.cluster.local
  addresses: []
  exportto: []
  created: 0
