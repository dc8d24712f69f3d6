apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: public
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: public}
spec: {controller: k8s.io/ingress-nginx-public}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: public-ingress-nginx-controller
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: public}
data: {proxy-body-size: 8m}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: office
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: office}
spec: {controller: k8s.io/ingress-nginx-office}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: office-ingress-nginx-controller
  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: office}
data: {whitelist-source-range: 10.0.0.0/8}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
spec:
  ingressClassName: public
  rules:
  - host: shop.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]}
