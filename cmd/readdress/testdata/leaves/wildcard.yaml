# A host that only spec.tls names, a class of its own, and a Service.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: first}
spec:
  ingressClassName: private
  tls: [{hosts: [first.shop.example], secretName: first-cert}]
  rules:
  - host: '*.shop.example'
    http:
      paths:
      - {path: /first, pathType: Exact, backend: {service: {name: first, port: {name: web}}}}
---
{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: private}, spec: {controller: k8s.io/ingress-nginx}}
---
apiVersion: v1
kind: Service
metadata: {name: first}
spec:
  selector: {app: first}
  sessionAffinity: ClientIP
  ports: [{name: web, port: 80, targetPort: 8080}]
