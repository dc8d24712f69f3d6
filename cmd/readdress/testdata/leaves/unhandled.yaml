# A route of which readdress serves only a share, because it does not know the filter of one backend
# and the kind of another. The mirror lacks its ReferenceGrant, which may be installed from elsewhere.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: first}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {type: Exact, value: /first}}]
    filters: [{type: RequestMirror, requestMirror: {backendRef: {name: copy, namespace: other, port: 80}, percent: 10}}]
    backendRefs:
    - name: first
      port: 80
      filters:
      - {type: ExtensionRef, extensionRef: {group: example.com, kind: Auth, name: office}}
      - {type: RequestHeaderModifier, requestHeaderModifier: {remove: [Authorization]}}
    - {name: new, port: 80}
    - {group: example.com, kind: Bucket, name: first-files}
