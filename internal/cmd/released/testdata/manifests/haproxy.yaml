apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    haproxy.org/path-rewrite: ^/api/?(.*) /v2/\1
    haproxy.org/set-host: api.internal
spec:
  ingressClassName: haproxy
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend: {service: {name: api, port: {number: 80}}}
