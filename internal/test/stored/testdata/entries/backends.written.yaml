- source:
    kind: Ingress
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: canary
  pattern:
    host: shop.example
    path: /api
    type: 0
    priority: 3
  when:
    scheme: https
    methods:
        - GET
        - HEAD
    headers:
        - name: x-equals
          test: 0
          value: v1
        - name: x-beginswith
          test: 1
          value: v1
        - name: x-matches
          test: 2
          value: ^v[0-9]+$
        - name: x-present
          test: 3
          value: ""
        - name: x-absent
          test: 4
          value: ""
        - name: x-notequals
          test: 5
          value: v1
        - name: x-notbeginswith
          test: 6
          value: v1
        - name: x-notmatches
          test: 7
          value: ^v[0-9]+$
    cookies:
        - name: session
          test: 3
          value: ""
    query:
        - name: version
          test: 0
          value: "1.10"
  backends:
    - service:
        namespace: shop
        name: api
        port: 8080
        portname: web
      upstream: api.shop.svc:8080
      scheme: https
      casecret: shop/ca
      sni: api.internal
      weight: 1
      invalid: false
      rules:
        - hook: Forward
          order: 0
          action: SetHost("api.internal")
          origin:
            key: ""
            index: 0
            offset: 0
      requestheaders: []
      responseheaders: []
      protocol: http1
      verify:
        ca: shop/roots
        hosts:
            - api.internal
        uris:
            - spiffe://shop/api
      skipverify: false
      balance:
        key: $remote_addr
        subset: 3
        leastrequest: false
      fallback:
        service:
            namespace: ""
            name: ""
            port: 0
            portname: ""
        upstream: sorry.internal:80
        scheme: http
        casecret: ""
        sni: ""
        weight: 1
        invalid: false
        rules: []
        requestheaders: []
        responseheaders: []
        protocol: ""
        verify: null
        skipverify: false
        balance: null
        fallback: null
        invalidstatus: 0
        defaults: []
        addresses: []
        awaitsenforcers: false
      invalidstatus: 0
      defaults:
        - scheme
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules:
    - hook: AfterLocation
      order: 0
      action: TrimPathPrefix("/api")
      origin:
        key: strip_prefix
        index: 0
        offset: 0
    - hook: AfterLocation
      order: 2
      action: AddQuery("via", "gateway")
      origin:
        key: ""
        index: 0
        offset: 0
  requestheaders:
    - op: set
      name: X-Team
      value: shop
    - op: set
      name: X-Version
      value: "1.10"
  responseheaders:
    - op: set
      name: Cache-Control
      value: no-store
    - op: add
      name: Vary
      value: Cookie
    - op: remove
      name: Server
      value: ""
  maxbodysize: 8388608
  back:
    - kind: Location
      from: /
      to: /api/
    - kind: CookiePath
      from: /app
      to: /api
    - kind: CookieDomain
      from: api.internal
      to: shop.example
  extradirectives:
    - proxy_buffering off;
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /pools
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: 127.0.0.1:9001
      scheme: https
      casecret: ""
      sni: ""
      weight: 90
      invalid: false
      rules: []
      requestheaders:
        - op: set
          name: X-Pool
          value: stable
      responseheaders:
        - op: set
          name: X-Served-By
          value: stable
      protocol: http2
      verify: null
      skipverify: true
      balance:
        key: ""
        subset: 0
        leastrequest: true
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses:
        - 127.0.0.1:9002
        - 127.0.0.1:9001
      awaitsenforcers: false
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: canary.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: grpc
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: gone.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 5
      invalid: true
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 503
      defaults: []
      addresses: []
      awaitsenforcers: false
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: drained.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 0
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: -1
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /a
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 1000
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /b
    type: 1
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /c
    type: 2
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /d[0-9]+
    type: 3
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /e[0-9]+
    type: 4
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: types.example
    path: /users/{id}
    type: 5
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends:
    - service:
        namespace: ""
        name: ""
        port: 0
        portname: ""
      upstream: web.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: false
      rules: []
      requestheaders: []
      responseheaders: []
      protocol: ""
      verify: null
      skipverify: false
      balance: null
      fallback: null
      invalidstatus: 0
      defaults: []
      addresses: []
      awaitsenforcers: false
  redirect: null
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /old
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends: []
  redirect:
    status: 301
    statusother: 308
    rules:
        - hook: AfterLocation
          order: 0
          action: ReplacePathPrefix("/old", "/new")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: true
    location: ""
    fromquery: ""
    hosts: []
    pattern: ""
    template: ""
    onlyget: false
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /help
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends: []
  redirect:
    status: 0
    statusother: 0
    rules: []
    listenerport: false
    location: https://help.example/
    fromquery: ""
    hosts: []
    pattern: ""
    template: ""
    onlyget: true
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /out
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends: []
  redirect:
    status: 0
    statusother: 0
    rules: []
    listenerport: false
    location: ""
    fromquery: next
    hosts:
        - partner.example
    pattern: ""
    template: ""
    onlyget: false
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /blog
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends: []
  redirect:
    status: 0
    statusother: 0
    rules: []
    listenerport: false
    location: ""
    fromquery: ""
    hosts: []
    pattern: ^https://shop\.example/blog/(.*)
    template: https://blog.example/$1
    onlyget: false
  rules: []
  requestheaders: []
  responseheaders: []
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry: null
  affinity: null
  cors: null
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: false
    cookiepath: false
    cookiedomain: false
  sendprefix: false
  bufferrequest: false
  hsts: ""
  errorpages: []
  compression: []
  mirrors: []
  defaults: []
  role: 0
