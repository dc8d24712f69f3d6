apiVersion: v1
kind: ServiceAccount
metadata:
  name: readdress
  namespace: readdress
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: readdress
rules:
  # Secrets hold certificates and passwords. RBAC cannot limit a watch to those.
  # For -ca-configmaps and -drop-in, add configmaps here.
  - apiGroups: [""]
    resources: [namespaces, secrets, services]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses, ingresses]
    verbs: [list, watch]
  # Each of the next three rules can be removed if you do not use its CRDs.
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, httproutes, referencegrants]
    verbs: [list, watch]
  - apiGroups: [traefik.io, traefik.containo.us]
    resources: [middlewares, tlsoptions, traefikservices]
    verbs: [list, watch]
  - apiGroups: [projectcontour.io]
    resources: [httpproxies]
    verbs: [list, watch]
  # With -no-status, the remaining rules can be removed.
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [patch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies/status, gatewayclasses/status, gateways/status, httproutes/status]
    verbs: [patch]
  - apiGroups: [projectcontour.io]
    resources: [httpproxies/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: readdress
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: readdress}
subjects:
  - {kind: ServiceAccount, namespace: readdress, name: readdress}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: readdress
  namespace: readdress
rules:
  # A -configmap in another namespace needs this rule there.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  # Each Gateway gets a Service in this namespace. Without Gateways, remove this rule.
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [readdress] # with another -service, add -election-id=readdress
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: readdress
  namespace: readdress
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: readdress}
subjects:
  - {kind: ServiceAccount, namespace: readdress, name: readdress}
