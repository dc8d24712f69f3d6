# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - conditions: [{prefix: /}]
    pathRewritePolicy: {replacePrefix: [{replacement: /app}]}
    services: [{name: web, port: 80}]
