meshConfig: {serviceEntryVisibility: {defaultVisibility: NAMESPACE, applyToSidecars: true}}
