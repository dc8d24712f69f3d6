# A root with fields that readdress does not read, on the host, a route and its Services.
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: root}
spec:
  virtualhost:
    fqdn: shop.example
    tls: {secretName: first-cert, minimumProtocolVersion: '1.2'}
  routes:
  - conditions: [{prefix: /first}]
    enableWebsockets: true
    timeoutPolicy: {response: 5s, idleConnection: 6s}
    healthCheckPolicy: {path: /health}
    loadBalancerPolicy: {strategy: WeightedLeastRequest}
    cookieRewritePolicies:
    - {name: first, secure: true, pathRewrite: {value: /shop}}
    services:
    - {name: first, port: 80, weight: 3, slowStartPolicy: {window: 5s}}
    - {name: new, port: 80, weight: 2}
    - {name: copy, port: 80, mirror: true, weight: 10, protocol: h2c}
---
{apiVersion: v1, kind: Service, metadata: {name: first}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: new}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: copy}, spec: {selector: {app: copy}, ports: [{port: 80}]}}
