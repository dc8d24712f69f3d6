# readdress convert -to httproute -gateway edge web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
spec:
  ingressClassName: traefik
  rules:
  - host: shop.example
    http:
      paths:
      - path: /admin
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
