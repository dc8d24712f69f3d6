apiVersion: v1
items:
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      nginx.ingress.kubernetes.io/auth-url: https://login.example/check
    creationTimestamp: "2025-03-10T09:00:00Z"
    name: grafana
    namespace: ops
  spec:
    ingressClassName: nginx
    rules:
    - host: grafana.example
      http:
        paths:
        - backend:
            service:
              name: grafana
              port:
                number: 3000
          path: /
          pathType: Prefix
    tls:
    - hosts:
      - grafana.example
      secretName: grafana-tls
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.10
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      nginx.ingress.kubernetes.io/cors-allow-origin: https://shop.example
      nginx.ingress.kubernetes.io/enable-cors: "true"
      nginx.ingress.kubernetes.io/rewrite-target: /$2
      nginx.ingress.kubernetes.io/use-regex: "true"
    creationTimestamp: "2025-03-11T09:00:00Z"
    name: api
    namespace: shop
  spec:
    ingressClassName: nginx
    rules:
    - host: api.shop.example
      http:
        paths:
        - backend:
            service:
              name: api
              port:
                number: 8080
          path: /api(/|$)(.*)
          pathType: ImplementationSpecific
    tls:
    - hosts:
      - api.shop.example
      secretName: api-tls
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.10
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      nginx.ingress.kubernetes.io/proxy-read-timeout: "300"
    creationTimestamp: "2025-03-12T09:00:00Z"
    name: reports
    namespace: shop
  spec:
    ingressClassName: nginx
    rules:
    - host: shop.example
      http:
        paths:
        - backend:
            service:
              name: reports
              port:
                number: 80
          path: /reports
          pathType: Prefix
    tls:
    - hosts:
      - shop.example
      secretName: shop-tls
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.10
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      cert-manager.io/cluster-issuer: letsencrypt
    creationTimestamp: "2025-03-13T09:00:00Z"
    name: web
    namespace: shop
  spec:
    ingressClassName: nginx
    rules:
    - host: shop.example
      http:
        paths:
        - backend:
            service:
              name: web
              port:
                name: http
          path: /
          pathType: Prefix
    tls:
    - hosts:
      - shop.example
      secretName: shop-tls
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.10
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      nginx.ingress.kubernetes.io/canary: "true"
      nginx.ingress.kubernetes.io/canary-by-cookie: beta
      nginx.ingress.kubernetes.io/canary-weight: "10"
    creationTimestamp: "2025-03-14T09:00:00Z"
    name: web-canary
    namespace: shop
  spec:
    ingressClassName: nginx
    rules:
    - host: shop.example
      http:
        paths:
        - backend:
            service:
              name: web-next
              port:
                number: 80
          path: /
          pathType: Prefix
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.10
- apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata:
    name: nginx
  spec:
    controller: k8s.io/ingress-nginx
- apiVersion: v1
  kind: Service
  metadata:
    name: grafana
    namespace: ops
  spec:
    ports:
    - name: http
      port: 3000
- apiVersion: v1
  kind: Service
  metadata:
    name: api
    namespace: shop
  spec:
    ports:
    - name: http
      port: 8080
- apiVersion: v1
  kind: Service
  metadata:
    name: reports
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
- apiVersion: v1
  kind: Service
  metadata:
    name: web
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
- apiVersion: v1
  kind: Service
  metadata:
    name: web-next
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
- apiVersion: v1
  data:
    http-redirect-code: "301"
  kind: ConfigMap
  metadata:
    name: ingress-nginx-controller
    namespace: ingress-nginx
kind: List
metadata:
  resourceVersion: ""
