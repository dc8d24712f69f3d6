pilot:
  meshConfig: {serviceEntryVisibility: {defaultVisibility: NAMESPACE, applyToSidecars: true}}
