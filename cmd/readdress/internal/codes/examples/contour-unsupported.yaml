# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - rateLimitPolicy: {local: {requests: 10, unit: second}}
    services: [{name: web, port: 80}]
