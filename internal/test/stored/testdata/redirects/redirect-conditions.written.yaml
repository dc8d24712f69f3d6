- path: ^/index\.php$
  to: /posts/${id}
  dropQuery: true
  query:
    - (?:^|&)id=(?P<id>\d+)(?:&|$)
- path: ^/$
  to: /de/
  status: 302
  headers:
    Accept-Language: ^de
  unlessHeaders:
    Cookie: lang=
- path: ^/
  status: 404
