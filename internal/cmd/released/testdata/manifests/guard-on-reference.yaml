apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata:
  name: staff
spec:
  routes:
  - match: Host(`shop.example`) && PathPrefix(`/admin`)
    services: [{name: shop, port: 80, middlewares: [{name: login}]}]
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: login
spec:
  basicAuth: {secret: users}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
spec:
  ingressClassName: traefik
  rules:
  - host: shop.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]}
