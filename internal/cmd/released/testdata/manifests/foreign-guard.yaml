apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: office
  annotations:
    k8s.apisix.apache.org/allowlist-source-range: 192.0.2.0/24
    nginx.ingress.kubernetes.io/ssl-redirect: "false"
spec:
  ingressClassName: apisix
  rules:
  - host: staff.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: office, port: {number: 80}}}}]}
