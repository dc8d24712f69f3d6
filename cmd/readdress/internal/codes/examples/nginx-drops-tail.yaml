# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /new/backend/$1
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /foo/bar/([0-9]+)
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
