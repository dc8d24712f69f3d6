# A Gateway, and a route from another namespace to a Service in a third.
{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: main}, spec: {controllerName: example.com/proxy}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge, namespace: infra}
spec:
  gatewayClassName: main
  listeners:
  - name: first
    protocol: HTTPS
    port: 443
    hostname: first.shop.example
    tls: {certificateRefs: [{name: first-cert}], options: {example.com/min: '1.2'}}
    allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {team: shop}}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: shop}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: first, namespace: shop}
spec:
  parentRefs: [{name: edge, namespace: infra}]
  rules:
  - matches: [{path: {type: Exact, value: /first}}]
    backendRefs: [{name: first, namespace: stock, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: {name: first, namespace: stock}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}]
  to: [{group: '', kind: Service, name: first}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: first, namespace: stock}
spec:
  targetRefs: [{group: '', kind: Service, name: first}]
  validation: {hostname: stock.example, wellKnownCACertificates: System}
