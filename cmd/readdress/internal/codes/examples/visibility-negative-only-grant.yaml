# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  policies:
  - visibility: PUBLIC
    matchingRules:
    - namespaceSelector:
        matchExpressions: [{key: tier, operator: NotIn, values: [internal]}]
