default_service_export_to: ['.', istio-system]
service_entry_visibility:
  default_visibility: NAMESPACE
  apply_to_sidecars: true
  policies:
  - visibility: PUBLIC
    matching_rules:
    - namespace_selector:
        matchLabels: {team: a, version: 1.10}
        matchExpressions:
        - {key: tier, operator: In, values: [web, db]}
        - {key: stage, operator: NotIn, values: [test]}
        - {key: mesh, operator: Exists}
        - {key: legacy, operator: DoesNotExist}
  - {visibility: NONE, matching_rules: [{namespace_selector: {}}, {}]}
  - {visibility: VISIBILITY_UNSPECIFIED}
