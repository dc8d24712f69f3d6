apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    konghq.com/strip-path: "true"
    konghq.com/methods: GET,POST
spec:
  ingressClassName: kong
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend: {service: {name: api, port: {number: 80}}}
