# readdress lint entries.yaml
- backends: [{upstream: "a:80", invalid: true}]
