# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$1
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /search\?q=(.*)
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
