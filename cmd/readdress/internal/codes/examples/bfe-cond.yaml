# readdress convert -to bfe-data web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/use-regex: 'true'
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /a%20[0-9]+
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
