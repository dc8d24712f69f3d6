# This file needs the CRDs of the Gateway API. Leave it out to serve only Ingresses.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: readdress
spec:
  controllerName: readdress.example/controller
