# readdress lint -mode compat web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    konghq.com/strip-path: "true"
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /a.b
        pathType: Exact
        backend: {service: {name: web, port: {number: 80}}}
