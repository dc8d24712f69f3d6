defaultServiceExportTo: ['.', istio-system]
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  applyToSidecars: true
  policies:
  - visibility: PUBLIC
    matchingRules:
    - namespaceSelector:
        matchLabels: {team: a, version: 1.10}
        matchExpressions:
        - {key: tier, operator: In, values: [web, db]}
        - {key: stage, operator: NotIn, values: [test]}
        - {key: mesh, operator: Exists}
        - {key: legacy, operator: DoesNotExist}
  - {visibility: NONE, matchingRules: [{namespaceSelector: {}}, {}]}
  - {visibility: VISIBILITY_UNSPECIFIED}
