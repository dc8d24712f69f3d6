# readdress lint -mode compat web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    traefik.frontend.rule.type: PathPrefixStrip
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /v1
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
