# An Ingress for Traefik, and the objects of Traefik that it names.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: first
  annotations:
    traefik.ingress.kubernetes.io/router.middlewares: default-first-chain@kubernetescrd
    traefik.ingress.kubernetes.io/router.tls.options: default-strict@kubernetescrd
spec:
  ingressClassName: traefik
  tls: [{hosts: [shop.example], secretName: first-cert}]
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /first, pathType: Prefix, backend: {service: {name: first, port: {number: 80}}}}
      - {path: /first-split, pathType: Prefix, backend: {resource: {apiGroup: traefik.io, kind: TraefikService, name: first}}}
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: first-chain}
spec:
  chain:
    middlewares: [{name: first-office}, {name: first-zip}]
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: first-office}, spec: {ipAllowList: {sourceRange: [10.0.0.0/8]}}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: first-zip}, spec: {compress: {minResponseBodyBytes: 900}}}
---
apiVersion: traefik.io/v1alpha1
kind: TraefikService
metadata: {name: first}
spec:
  weighted:
    services:
    - {name: first-old, port: 80, weight: 3, scheme: https}
    - {name: new, port: 80, weight: 2}
---
{apiVersion: traefik.io/v1alpha1, kind: TLSOption, metadata: {name: strict}, spec: {minVersion: VersionTLS12}}
