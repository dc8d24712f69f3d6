apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: plain
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 10m
spec:
  ingressClassName: nginx
  rules:
  - host: plain.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: plain, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: buffered
  annotations:
    nginx.ingress.kubernetes.io/proxy-request-buffering: "on"
spec:
  ingressClassName: nginx
  rules:
  - host: buffered.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: buffered, port: {number: 80}}}}]}
