# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api/v1/[a-z]+
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
      - path: /api/v2/[a-z]+
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
      - path: /api/v[12]/me
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
