# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
  annotations: {konghq.com/plugins: key-auth}
spec:
  hostnames: [shop.example]
  rules:
  - backendRefs: [{name: web, port: 80}]
