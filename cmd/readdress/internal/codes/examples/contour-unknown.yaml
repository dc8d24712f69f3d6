# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - pathRewrite: {replacePrefix: [{replacement: /b}]}
    services: [{name: web, port: 80}]
