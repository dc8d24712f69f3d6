rules:
- hook: AfterLocation
  action: {trimPathPrefix: /api}
mesh:
  serviceEntryVisibility:
    defaultVisibility: NAMESPACE
