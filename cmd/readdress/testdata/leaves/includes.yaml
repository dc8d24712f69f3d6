# A root whose routes are all in another HTTPProxy.
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: root}
spec:
  virtualhost:
    fqdn: shop.example
    tls: {secretName: first-cert, enableFallbackCertificate: true}
  includes:
  - {name: first, conditions: [{prefix: /first}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: first}
spec:
  routes:
  - conditions: [{header: {name: X-Plan, exact: first}}]
    enableWebsockets: true
    permitInsecure: true
    requestHeadersPolicy: {set: [{name: X-first, value: '%REQ(Host)%'}]}
    services: [{name: first, port: 80}]
