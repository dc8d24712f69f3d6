# readdress convert -to bfe-data web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/upstream-vhost: 'web.internal'
    nginx.ingress.kubernetes.io/use-regex: 'true'
    nginx.ingress.kubernetes.io/rewrite-target: '/new$1'
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /old(/.*)?
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
