- kind: Location
  from: http://api.internal/
  to: https://shop.example/api/
- kind: CookiePath
  from: /
  to: /api/
- kind: CookieDomain
  from: api.internal
  to: shop.example
- kind: Location
  from: ~^/old/(.*)
  to: /new/$1
