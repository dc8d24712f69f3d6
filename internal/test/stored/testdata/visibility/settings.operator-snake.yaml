kind: IstioOperator
spec:
  mesh_config: {serviceEntryVisibility: {defaultVisibility: NAMESPACE, applyToSidecars: true}}
