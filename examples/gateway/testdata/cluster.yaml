apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  annotations:
    cert-manager.io/cluster-issuer: letsencrypt
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /$2
    nginx.ingress.kubernetes.io/configuration-snippet: |
      proxy_read_timeout 300s;
      grpc_send_timeout 300s;
      proxy_hide_header X-Powered-By;
spec:
  ingressClassName: nginx
  tls:
  - {hosts: [example.com], secretName: shop-tls}
  rules:
  - host: example.com
    http:
      paths:
      - path: /api(/|$)(.*)
        pathType: ImplementationSpecific
        backend: {service: {name: api, port: {name: web}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  generateName: cm-acme-http-solver-
  labels:
    acme.cert-manager.io/http01-solver: "true"
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 0.0.0.0/0,::/0
spec:
  ingressClassName: nginx
  rules:
  - host: example.com
    http:
      paths:
      - path: /.well-known/acme-challenge/token
        pathType: Exact
        backend: {service: {name: solver, port: {number: 8089}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24
spec:
  ingressClassName: nginx
  rules:
  - host: example.com
    http:
      paths:
      - path: /admin
        pathType: Prefix
        backend: {service: {name: api, port: {name: web}}}
