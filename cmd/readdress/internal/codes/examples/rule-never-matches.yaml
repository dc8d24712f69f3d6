# readdress lint rules.json
[{"action": {"trimPathPrefix": "/api/*"}}]
