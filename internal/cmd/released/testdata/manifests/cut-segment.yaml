apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: people
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /users/$1
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http: {paths: [{path: "/u-(.*)", pathType: ImplementationSpecific, backend: {service: {name: people, port: {number: 80}}}}]}
