# readdress lint entries.yaml
- upstream: app:80
  mirrors: [{backend: {upstream: "test:80"}}]
