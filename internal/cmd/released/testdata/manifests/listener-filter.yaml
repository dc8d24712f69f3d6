apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge
spec:
  gatewayClassName: main
  listeners:
  - name: staff
    protocol: HTTP
    port: 80
    hostname: staff.example
    filters:
      requests:
      - type: ExternalAuth
        externalAuth: {protocol: HTTP, backendRef: {name: login, port: 80}, http: {}}
  - {name: shop, protocol: HTTP, port: 80, hostname: shop.example}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: staff
spec:
  parentRefs: [{name: edge, sectionName: staff}]
  rules:
  - backendRefs: [{name: staff, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop
spec:
  parentRefs: [{name: edge, sectionName: shop}]
  rules:
  - backendRefs: [{name: shop, port: 80}]
