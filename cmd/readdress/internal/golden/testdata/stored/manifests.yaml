manifests: [ingress.yaml, routes/]
mode: compat
classes:
  my-bfe: bfe
  my-contour: contour
  my-haproxy: haproxy
  my-haproxy-ingress: haproxy-ingress
  my-kong: kong
  my-nginx: nginx
  my-nginxorg: nginxorg
  my-traefik: traefik
allowHosts: ['*.internal']
handled: [auth-url]
dropIn: true
configMaps: {nginx: my-config}
cases:
- name: the canary
  request: POST https://shop.example/api/items
  headers: {X-Team: shop}
  listenPort: 8443
  key: alice
  url: http://api.internal/items
  backend: shop/api:8080
- request: https://shop.example/api
  backends: {stable: 87.5, canary: 12.5}
- request: http://shop.example/
  redirect: 308 https://shop.example/
- request: http://shop.example/../a
  status: 400
  error: dot-segment
