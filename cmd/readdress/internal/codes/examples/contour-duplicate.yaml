# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - services: [{name: web, port: 80}]
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: again
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - services: [{name: web, port: 80}]
