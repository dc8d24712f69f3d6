# readdress lint -enforce entries.yaml
- {path: /login, upstream: "app:80", policies: [{connection_limit: {max: 10}}]}
- {path: /search, upstream: "app:80", policies: [{connection_limit: {max: 10}}]}
