# The groups of the path are available in rewrite-target.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: users
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /profiles/$1/$2
    nginx.ingress.kubernetes.io/upstream-vhost: users.internal
    nginx.ingress.kubernetes.io/proxy-read-timeout: "30"
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /users/([0-9]+)/(.*)
        pathType: ImplementationSpecific
        backend: {service: {name: users, port: {number: 80}}}
