# The requests that are answered otherwise than by a release.

- why: A path whose rule is invalid is closed, so that no broader route gets its requests.
  releases: [ac5c947]
  now:
    strict bfe.yaml GET http://tenants.example/a/x: "500"

- why: Traefik's stripPrefix sends X-Forwarded-Prefix.
  releases: [ac5c947, 3831f50]
  now:
    strict traefik.yaml GET http://shop.example/api/users: '200 from api.default.svc.cluster.local:80 for GET shop.example/v2/users [X-Forwarded-Prefix: /api]'

- why: Traefik's stripPrefix and Kong's strip-path send X-Forwarded-Prefix.
  releases: [3831f50]
  now:
    compat kong.yaml GET http://shop.example/api/users: '200 from api.default.svc.cluster.local:80 for GET shop.example/users [X-Forwarded-Prefix: /api]'
    compat kong.yaml POST http://shop.example/api/files 3145728: '200 from api.default.svc.cluster.local:80 for POST shop.example/files [X-Forwarded-Prefix: /api] with 3145728 bytes'
    compat traefik.yaml GET http://shop.example/api/users: '200 from api.default.svc.cluster.local:80 for GET shop.example/v2/users [X-Forwarded-Prefix: /api]'

- why: >-
    In ingress-nginx, only an Ingress without rules serves unknown hosts. Going back would let
    one tenant's default backend take the hosts of other objects from the users of 6ad1c0e.
  releases: [3831f50]
  now:
    compat default-backend.yaml GET http://unknown.example/: "404"

- why: A body is streamed if there is no temporary folder. It got 507.
  releases: [6ad1c0e]
  now:
    compat kong.yaml POST http://shop.example/api/files 3145728: '200 from api.default.svc.cluster.local:80 for POST shop.example/files [X-Forwarded-Prefix: /api] with 3145728 bytes'
    compat upload.yaml POST http://buffered.example/ 3145728: 200 from buffered.default.svc.cluster.local:80 for POST buffered.example/ with 3145728 bytes
    compat upload.yaml POST http://plain.example/ 3145728: 200 from plain.default.svc.cluster.local:80 for POST plain.example/ with 3145728 bytes
    strict upload.yaml POST http://buffered.example/ 3145728: 200 from buffered.default.svc.cluster.local:80 for POST buffered.example/ with 3145728 bytes

- why: A ConfigMap that does not mention snippets does not forbid them. The Ingress got 404.
  releases: [6ad1c0e]
  now:
    compat snippet.yaml GET http://shop.example/: '200 [X-Frame-Options: DENY] from shop.default.svc.cluster.local:80 for GET shop.example/'

- why: A host outside spec.tls is redirected only if the proxy says that it has a certificate.
  releases: [6ad1c0e]
  now:
    compat tls.yaml GET http://other.example/: 200 from other.default.svc.cluster.local:80 for GET other.example/

- why: Labels tie the ConfigMap with the guard to another class. The Ingress got 500.
  releases: [84c8ca6]
  now:
    compat two-releases.yaml GET http://shop.example/: 200 from shop.default.svc.cluster.local:80 for GET shop.example/
    strict two-releases.yaml GET http://shop.example/: 200 from shop.default.svc.cluster.local:80 for GET shop.example/

- why: A snippet closes only the requests that its condition can match. The path got 500.
  releases: [84c8ca6]
  now:
    compat haproxy-snippet.yaml GET http://shop.example/cart: 200 from shop.default.svc.cluster.local:80 for GET shop.example/cart
    strict haproxy-snippet.yaml GET http://shop.example/cart: 200 from shop.default.svc.cluster.local:80 for GET shop.example/cart

- why: The rewrite made the dots a segment, which a backend could resolve to its guarded /admin.
  releases: [b09b852]
  now:
    compat guard-beside-rewrite.yaml GET http://files.example/get..%2Fadmin: "400"
