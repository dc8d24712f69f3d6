# readdress lint -mode compat web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - conditions: [{prefix: /a/1}]
    services: [{name: web, port: 80}]
  - conditions: [{regex: "/a/[0-9]+"}]
    services: [{name: web, port: 80}]
