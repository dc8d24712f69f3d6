# The Exact path /docs does not match /docs/.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: docs
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /docs
        pathType: Exact
        backend: {service: {name: docs, port: {number: 80}}}
