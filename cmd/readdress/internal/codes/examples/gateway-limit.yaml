# readdress lint web.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  hostnames: [shop.example]
  rules:
  - backendRefs:
    - {name: web-0, port: 80}
    - {name: web-1, port: 80}
    - {name: web-2, port: 80}
    - {name: web-3, port: 80}
    - {name: web-4, port: 80}
    - {name: web-5, port: 80}
    - {name: web-6, port: 80}
    - {name: web-7, port: 80}
    - {name: web-8, port: 80}
    - {name: web-9, port: 80}
    - {name: web-10, port: 80}
    - {name: web-11, port: 80}
    - {name: web-12, port: 80}
    - {name: web-13, port: 80}
    - {name: web-14, port: 80}
    - {name: web-15, port: 80}
    - {name: web-16, port: 80}
