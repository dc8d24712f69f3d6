# BFE can rewrite the query as well as the path.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim:
      '[{"params": "/api"}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-rename:
      '[{"params": {"item": "sku"}, "order": 1}]'
spec:
  ingressClassName: bfe
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend: {service: {name: api, port: {number: 80}}}
