kind: IstioOperator
spec:
  meshConfig: {serviceEntryVisibility: {defaultVisibility: NAMESPACE, applyToSidecars: true}}
