# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: public
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - services: [{name: web, port: 80}]
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: staff
spec:
  ingressClassName: internal
  virtualhost: {fqdn: shop.example}
  routes:
  - services: [{name: admin, port: 80}]
