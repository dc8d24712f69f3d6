# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/canary: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /ingest
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /input
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
