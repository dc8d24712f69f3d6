# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  virtualhost: {fqdn: shop.example}
  routes:
  - ipAllowPolicy: [{source: Peer, cidr: 10.0.0.0/8}]
    services: [{name: web, port: 80}]
