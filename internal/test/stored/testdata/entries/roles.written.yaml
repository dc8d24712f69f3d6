- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /none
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
    path: /approot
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
  role: 1
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /upgrade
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
  role: 2
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /otherport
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
  role: 3
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /rejected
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
  role: 4
- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
    path: /overbudget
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
  role: 5
