# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: web
spec:
  routes:
  - services: [{name: web, port: 80}]
