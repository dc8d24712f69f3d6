# readdress lint entries.yaml
- upstream: 127.0.0.1:9001
  policies: [{rate_limit: {requests: 10, seconds: 1, burst: 20}}]
