# Unlike in ingress-nginx, rewrite-target replaces only the prefix.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    haproxy-ingress.github.io/rewrite-target: /v2
spec:
  ingressClassName: haproxy
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend: {service: {name: api, port: {number: 80}}}
