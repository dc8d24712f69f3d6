# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - services: [{name: web, port: 80, weight: 2000000}, {name: new, port: 80, weight: 1}]
