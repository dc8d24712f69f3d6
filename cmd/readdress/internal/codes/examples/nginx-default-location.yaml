# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/permanent-redirect: /new-location
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /something
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
