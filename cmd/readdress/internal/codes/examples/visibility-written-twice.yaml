# readdress lint -lenient -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  default_visibility: NONE
