# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  rules:
  - matches: [{path: {type: PathPrefix, value: /api/*}}]
    backendRefs: [{name: web, port: 80}]
