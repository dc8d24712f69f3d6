# readdress lint -mode compat web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example, tls: {}}
  routes:
  - services: [{name: web, port: 80}]
