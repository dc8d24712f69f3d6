defaultVisibility: NAMESPACE
applyToSidecars: true
