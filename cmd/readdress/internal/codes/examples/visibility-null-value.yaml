# readdress lint -lenient -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: NAMESPACE
  policies:
  - null
