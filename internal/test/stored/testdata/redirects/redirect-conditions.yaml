- path: ^/index\.php$
  query: ['(?:^|&)id=(?P<id>\d+)(?:&|$)']
  to: /posts/${id}
  dropQuery: true
- path: ^/$
  headers: {Accept-Language: ^de}
  unlessHeaders: {Cookie: lang=}
  to: /de/
  status: 302
- {path: ^/, status: 404}
