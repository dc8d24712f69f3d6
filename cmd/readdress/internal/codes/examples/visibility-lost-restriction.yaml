# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  applyToSidecars: true
