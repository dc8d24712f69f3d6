apiVersion: v1
kind: Namespace
metadata:
  name: readdress
  labels:
    pod-security.kubernetes.io/enforce: restricted
