# readdress lint -visibility mesh.yaml
defaultServiceExportTo: []
