# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    haproxy-ingress.github.io/app-root: /app
spec:
  rules:
  - http:
      paths:
      - path: /app
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
