# A ServiceEntry stays in its namespace, unless that is labelled as shared.
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  applyToSidecars: true
  policies:
  - visibility: PUBLIC
    matchingRules:
    - namespaceSelector: {matchLabels: {tier: shared}}
