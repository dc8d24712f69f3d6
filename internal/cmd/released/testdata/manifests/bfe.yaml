apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.host: '[{"params": "catalog.internal"}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api", "order": 1}]'
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/v2", "order": 2}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-rename: '[{"params": {"q": "search"}}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-delete: '[{"params": ["debug"]}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-add: >-
      [
        {"params": {"via": "gateway"}, "when": "Forward"}
      ]
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /api
            pathType: Prefix
            backend: {service: {name: catalog, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: old-links
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/old", "when": "BeforeLocation"}]'
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /old
            pathType: Prefix
            backend: {service: {name: pages, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: campaign
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path: '[{"params": "/landing/summer"}]'
    bfe.ingress.kubernetes.io/rewrite-url.query-delete-all-except: '[{"params": "item"}]'
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /sale
            pathType: Prefix
            backend: {service: {name: pages, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: media
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.path-prefix-strip: '[{"params": 2}]'
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /media/v3
            pathType: Prefix
            backend: {service: {name: pages, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: coffee
  annotations:
    bfe.ingress.kubernetes.io/balance.weight: '{"coffee": {"coffee-v1": 80, "coffee-v2": 20}}'
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /coffee
            pathType: Prefix
            backend: {service: {name: coffee, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: tenants
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.host-from-path-prefix: '[{"params": true}]'
spec:
  rules:
    - host: tenants.example
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: pages, port: {number: 80}}}
