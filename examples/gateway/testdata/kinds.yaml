apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /$2/$1}
spec:
  ingressClassName: nginx
  rules:
    - host: shop.example
      http: {paths: [{path: "/(api|app)/(.*)", pathType: ImplementationSpecific, backend: {service: {name: svc, port: {number: 80}}}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.example]
  rules:
    - matches: [{path: {value: /route}}]
      backendRefs: [{name: svc, port: 81}]
    - matches: [{path: {value: /moved}}]
      filters:
        - {type: RequestRedirect, requestRedirect: {hostname: new.example}}
        - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: Cache-Control, value: no-store}]}}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: web}
spec:
  virtualhost: {fqdn: shop.example}
  routes:
    - conditions: [{prefix: /proxy/}]
      pathRewritePolicy: {replacePrefix: [{replacement: /}]}
      services: [{name: svc, port: 82}]
