# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  policies:
  - matchingRules: [{namespaceSelector: {matchLabels: {tier: shared}}}]
