# mesh.yaml hides the ledger from other namespaces. Try the client
# namespace "bank", or the host payments.example.
apiVersion: v1
kind: Namespace
metadata:
  name: shared
  labels: {tier: shared}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: payments, namespace: shared}
spec:
  hosts: [payments.example]
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: ledger, namespace: bank}
spec:
  hosts: [ledger.example]
---
apiVersion: v1
kind: Namespace
metadata: {name: bank}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
