# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: other-0
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /somerandomrewrite
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /assets
        pathType: Exact
        backend: {service: {name: first, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /helloworld
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
