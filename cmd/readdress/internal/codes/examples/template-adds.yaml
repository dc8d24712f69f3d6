# readdress lint entries.yaml
- upstream: app:80
  request_templates: [{name: X-Site, value: $host}]
