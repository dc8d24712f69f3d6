# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  hostnames: [shop.example]
  rules:
  - matches:
    - headers: [{name: X-Site, value: eu}, {name: x-site, value: us}]
    backendRefs: [{name: web, port: 80}]
