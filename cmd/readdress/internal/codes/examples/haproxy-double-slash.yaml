# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    haproxy-ingress.github.io/rewrite-target: /v2/
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /app
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
