# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - cookieRewritePolicies:
    - {name: a, pathRewrite: {value: /x}}
    - {name: b, pathRewrite: {value: /y}}
    services: [{name: web, port: 80}]
