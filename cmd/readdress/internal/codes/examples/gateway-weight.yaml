# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  hostnames: [shop.example]
  rules:
  - backendRefs: [{name: web, port: 80, weight: 2000000}]
