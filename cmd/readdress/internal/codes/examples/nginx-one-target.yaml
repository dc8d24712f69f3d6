# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/use-regex: 'true'
    nginx.ingress.kubernetes.io/rewrite-target: '/$2'
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /a(/|$)(.*)
        pathType: ImplementationSpecific
        backend: {service: {name: a, port: {number: 80}}}
      - path: /b/(.*)
        pathType: ImplementationSpecific
        backend: {service: {name: b, port: {number: 80}}}
