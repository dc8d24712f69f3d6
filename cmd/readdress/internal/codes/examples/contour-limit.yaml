# readdress lint web.yaml
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p0
spec:
  virtualhost: {fqdn: shop.example}
  includes:
  - {name: p1, conditions: [{prefix: /a}]}
  - {name: p1, conditions: [{prefix: /b}]}
  - {name: p1, conditions: [{prefix: /c}]}
  - {name: p1, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p1
spec:
  includes:
  - {name: p2, conditions: [{prefix: /a}]}
  - {name: p2, conditions: [{prefix: /b}]}
  - {name: p2, conditions: [{prefix: /c}]}
  - {name: p2, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p2
spec:
  includes:
  - {name: p3, conditions: [{prefix: /a}]}
  - {name: p3, conditions: [{prefix: /b}]}
  - {name: p3, conditions: [{prefix: /c}]}
  - {name: p3, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p3
spec:
  includes:
  - {name: p4, conditions: [{prefix: /a}]}
  - {name: p4, conditions: [{prefix: /b}]}
  - {name: p4, conditions: [{prefix: /c}]}
  - {name: p4, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p4
spec:
  includes:
  - {name: p5, conditions: [{prefix: /a}]}
  - {name: p5, conditions: [{prefix: /b}]}
  - {name: p5, conditions: [{prefix: /c}]}
  - {name: p5, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p5
spec:
  includes:
  - {name: p6, conditions: [{prefix: /a}]}
  - {name: p6, conditions: [{prefix: /b}]}
  - {name: p6, conditions: [{prefix: /c}]}
  - {name: p6, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p6
spec:
  includes:
  - {name: p7, conditions: [{prefix: /a}]}
  - {name: p7, conditions: [{prefix: /b}]}
  - {name: p7, conditions: [{prefix: /c}]}
  - {name: p7, conditions: [{prefix: /d}]}
---
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: p7
spec:
  routes:
  - conditions: [{prefix: /a}]
    services: [{name: web, port: 80}]
