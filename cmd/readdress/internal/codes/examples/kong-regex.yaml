# readdress lint web.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
spec:
  ingressClassName: kong
  rules:
  - host: shop.example
    http:
      paths:
      - path: /~/a/(?!b)
        pathType: ImplementationSpecific
        backend: {service: {name: web, port: {number: 80}}}
