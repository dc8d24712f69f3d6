defaultvisibility: NAMESPACE
applytosidecars: true
policies:
    - visibility: PUBLIC
      matchingrules:
        - namespaceselector:
            matchlabels:
                team: a
                version: "1.10"
            matchexpressions:
                - key: tier
                  operator: In
                  values:
                    - web
                    - db
                - key: stage
                  operator: NotIn
                  values:
                    - test
                - key: mesh
                  operator: Exists
                  values: []
                - key: legacy
                  operator: DoesNotExist
                  values: []
    - visibility: NONE
      matchingrules:
        - namespaceselector:
            matchlabels: {}
            matchexpressions: []
        - namespaceselector: null
    - visibility: VISIBILITY_UNSPECIFIED
      matchingrules: []
defaultexportto:
    - .
    - istio-system
