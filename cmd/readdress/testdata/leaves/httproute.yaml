# A route without its Gateway. The test says that its ExtensionRefs are handled.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: first}
spec:
  parentRefs: [{name: edge, sectionName: web}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {type: Exact, value: /first}, headers: [{name: X-Plan, value: gold}]}]
    filters:
    - {type: RequestHeaderModifier, requestHeaderModifier: {remove: [Authorization]}}
    - {type: RequestMirror, requestMirror: {backendRef: {name: copy, port: 80}, percent: 10}}
    timeouts: {request: 5s}
    sessionPersistence: {sessionName: visit, idleTimeout: 5s}
    backendRefs:
    - name: first
      port: 80
      weight: 3
      filters: [{type: ExtensionRef, extensionRef: {group: example.com, kind: Auth, name: office}}]
    - {name: new, port: 80, weight: 2}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: first}
spec: {hosts: [first.example], resolution: DNS}
