# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path: '[{"params": "/v2/*"}]'
spec:
  ingressClassName: bfe
  rules:
  - host: shop.example
    http:
      paths:
      - path: /foo
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
