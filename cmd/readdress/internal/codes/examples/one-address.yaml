# readdress lint entries.yaml
- retry: {attempts: 2, on_status: [503]}
  backends: [{upstream: "a:80"}, {upstream: "b:80"}]
