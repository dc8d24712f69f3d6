# readdress lint -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NONE
