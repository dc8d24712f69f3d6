apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: api
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - conditions: [{prefix: /api/}]
    pathRewritePolicy:
      replacePrefix: [{replacement: /v2/}]
    services:
    - {name: api, port: 80, weight: 90}
    - {name: api-next, port: 80, weight: 10}
