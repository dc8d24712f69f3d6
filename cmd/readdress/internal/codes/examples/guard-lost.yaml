# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: admin
spec:
  hostnames: [shop.example]
  rules:
  - matches: [path: {value: /admin}]
    filter:
    - type: ExtensionRef
      extensionRef: {group: traefik.io, kind: Middleware, name: login}
    backendRefs: [{name: web, port: 80}]
