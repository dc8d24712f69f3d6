- scheme: http
  host: shop.example
  path: ^/.*
  unless: ['^/\.well-known/']
  to: https://shop.example$0
  status: 308
- host: '{lang}.old.example'
  path: ^/docs/(?P<page>.*)
  to: https://${lang}.new.example/manual/${page}
- {path: ^/sale$, to: '/offers#summer', status: 302, dropQuery: true}
- path: ^/gone/kept$
- {path: ^/gone/, status: 410}
- path:
  to: /
