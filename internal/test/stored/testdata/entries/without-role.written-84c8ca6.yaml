- source:
    kind: Ingress
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: app-root
  pattern:
    host: shop.example
    path: /p0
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
    status: 308
    statusother: 0
    rules:
        - hook: AfterLocation
          order: 0
          action: SetScheme("https")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: false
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
- source:
    kind: Ingress
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: redirect-scheme
  pattern:
    host: shop.example
    path: /p1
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
    status: 308
    statusother: 0
    rules:
        - hook: AfterLocation
          order: 0
          action: SetScheme("https")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: false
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
- source:
    kind: HTTPRoute
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: redirect-scheme
  pattern:
    host: shop.example
    path: /p2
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
    status: 308
    statusother: 0
    rules:
        - hook: AfterLocation
          order: 0
          action: SetScheme("https")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: false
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
- source:
    kind: Ingress
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: redirect other ports
  pattern:
    host: shop.example
    path: /p3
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
    status: 308
    statusother: 0
    rules:
        - hook: AfterLocation
          order: 0
          action: SetScheme("https")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: false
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
- source:
    kind: Ingress
    namespace: shop
    name: web
    rule: 1
    path: 2
    part: other
  pattern:
    host: shop.example
    path: /p4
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
    status: 308
    statusother: 0
    rules:
        - hook: AfterLocation
          order: 0
          action: SetScheme("https")
          origin:
            key: ""
            index: 0
            offset: 0
    listenerport: false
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
