# readdress convert -to bfe-data web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  rules:
  - matches: [{path: {type: RegularExpression, value: /items/.}}]
    backendRefs: [{name: web, port: 80}]
