# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/v1", "oder": 1}]'
spec:
  ingressClassName: bfe
  rules:
  - host: shop.example
    http:
      paths:
      - path: /v1
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
