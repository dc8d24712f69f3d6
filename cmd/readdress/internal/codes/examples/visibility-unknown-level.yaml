# readdress lint -lenient -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisibility: 7
