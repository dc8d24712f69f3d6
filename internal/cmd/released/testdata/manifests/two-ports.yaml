apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
spec:
  ingressClassName: nginx
  rules:
  - host: api.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: objects, port: {number: 8000}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8
spec:
  ingressClassName: nginx
  rules:
  - host: admin.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: objects, port: {number: 8001}}}}]}
---
apiVersion: v1
kind: Service
metadata:
  name: objects
spec:
  selector: {app: objects}
  ports: [{name: api, port: 8000}, {name: admin, port: 8001}]
