apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: office
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /office/$1
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http: {paths: [{path: "/büro/(.*)", pathType: ImplementationSpecific, backend: {service: {name: office, port: {number: 80}}}}]}
