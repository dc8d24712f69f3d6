# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  policies:
  - visibility: NAMESPACE
    matchingRules: [{namespaceSelector: {matchLabels: {tier: internal}}}]
