# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  applyToSidecars: true
  policies:
  - visibility: PUBLIC
    matchingRules: [{namespaceSelector: {}}]
  - visibility: NONE
    matchingRules: [{namespaceSelector: {matchLabels: {tier: internal}}}]
