# Ingresses for ingress-nginx, with a canary, and what they name.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: first
  annotations:
    nginx.ingress.kubernetes.io/proxy-buffer-size: 8k
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: first-users
spec:
  ingressClassName: nginx
  tls: [{hosts: [shop.example], secretName: first-cert}]
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /first, pathType: Prefix, backend: {service: {name: first, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: first-canary
  annotations:
    nginx.ingress.kubernetes.io/canary: 'true'
    nginx.ingress.kubernetes.io/canary-weight: '10'
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /first, pathType: Prefix, backend: {service: {name: first-next, port: {number: 80}}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: first-users}, stringData: {auth: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: ingress-nginx-controller}, data: {use-gzip: 'true', proxy-body-size: 2m}}
