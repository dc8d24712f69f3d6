# readdress lint routes.yaml
- path: /assets/*
  upstream: assets.internal:80
