# readdress lint web.yaml
apiVersion: v1
kind: Service
metadata:
  name: web
  annotations:
    readdress/ignore: manifest-feild
