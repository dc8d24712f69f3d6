- ref: {kind: ServiceEntry, namespace: team-a, name: db}
  hosts: [db.example, '*.db.example']
  addresses: [192.0.2.7/32, '2001:db8::/64']
  exportTo: ['.', team-b]
  created: 1767225600
- {ref: {kind: Service, namespace: team-b, name: web}, hosts: [web.team-b.svc.cluster.local]}
