apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: staff
  annotations:
    nginx.ingress.kubernetes.io/allowlist-source-range: 192.0.2.0/24
spec:
  ingressClassName: nginx
  rules:
  - host: staff.example
    http: {paths: [{path: /admin, pathType: Prefix, backend: {service: {name: wiki, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: pages
spec:
  ingressClassName: nginx
  rules:
  - host: wiki.example
    http: {paths: [{path: /pages, pathType: Prefix, backend: {service: {name: wiki, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: files
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /public/$1
spec:
  ingressClassName: nginx
  rules:
  - host: files.example
    http: {paths: [{path: "/get/?(.*)", pathType: ImplementationSpecific, backend: {service: {name: wiki, port: {number: 80}}}}]}
