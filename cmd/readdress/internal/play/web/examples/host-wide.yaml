# In ingress-nginx, use-regex on one Ingress turns all paths of the
# host into regular expressions, so the Exact path /admin matches
# /Administrator. Compare the mode "strict" under Options.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /admin
        pathType: Exact
        backend: {service: {name: admin, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /v[0-9]+
        pathType: ImplementationSpecific
        backend: {service: {name: api, port: {number: 80}}}
