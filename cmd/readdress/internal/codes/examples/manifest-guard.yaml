# readdress lint web.yaml
apiVersion: configuration.konghq.com/v1
kind: KongClusterPlugin
metadata:
  name: login
  labels: {global: "true"}
plugin: key-auth
