# readdress lint -visibility mesh.yaml
defaultConfig:
  serviceEntryVisibility:
    defaultVisibility: NAMESPACE
