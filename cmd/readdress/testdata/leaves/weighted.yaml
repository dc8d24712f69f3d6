# A TraefikService with fields that readdress ignores, and with another one among its backends.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: first}
spec:
  ingressClassName: traefik
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /first, pathType: Prefix, backend: {resource: {apiGroup: traefik.io, kind: TraefikService, name: first}}}
---
apiVersion: traefik.io/v1alpha1
kind: TraefikService
metadata: {name: first}
spec:
  weighted:
    sticky: {cookie: {name: a}}
    services:
    - {name: first-inner, kind: TraefikService, weight: 3}
    - {name: new, port: 80, weight: 2, responseForwarding: {flushInterval: 5ms}}
---
{apiVersion: traefik.io/v1alpha1, kind: TraefikService, metadata: {name: first-inner}, spec: {weighted: {services: [{name: first, port: 80, weight: 2}, {name: b, port: 80, weight: 2}]}}}
