apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: search
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.query-add: '[{"params": {"scope": "read%20write", "topic": "c%2B%2B"}}]'
spec:
  rules:
  - host: shop.example
    http: {paths: [{path: /search, pathType: Prefix, backend: {service: {name: search, port: {number: 80}}}}]}
