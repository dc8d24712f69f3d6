# readdress lint -lenient -visibility mesh.yaml
serviceEntryVisibility:
  defaultVisiblity: NAMESPACE
