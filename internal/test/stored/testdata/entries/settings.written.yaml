- source:
    kind: ""
    namespace: ""
    name: ""
    rule: 0
    path: 0
    part: ""
  pattern:
    host: shop.example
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
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 1m30s
    attempt: 20s
    connect: 500ms
    read: -1ns
    write: 10s
  retry:
    attempts: 3
    onreset: true
    ontimeout: true
    onstatus:
        - 502
        - 503
    nonidempotent: false
    backoff: 25ms
    within: 5s
  affinity:
    cookie: sticky
    path: /a
    domain: shop.example
    maxage: 1h0m0s
    secure: true
    httponly: true
    samesite: Lax
    expires: 2h0m0s
    secureovertls: false
  cors:
    alloworigins:
        - https://*.shop.example
    singlelabel: true
    alloworiginpatterns:
        - ^https://app[0-9]\.example$
    allowmethods: GET, PUT
    allowheaders: X-Token
    exposeheaders: X-Count
    allowcredentials: false
    maxage: 600
    reflect: true
    preflightstatus: 200
    forwarddenied: false
    anyoptions: true
    beforeredirect: false
    skipredirect: true
  policies: []
  closed: ""
  response: null
  requesttemplates:
    - name: X-Client
      value: $remote_addr
  responsetemplates:
    - name: X-Host
      value: $host
  verbatim:
    location: true
    cookiepath: true
    cookiedomain: false
  sendprefix: true
  bufferrequest: false
  hsts: max-age=31536000
  errorpages:
    - backend:
        service:
            namespace: ""
            name: ""
            port: 0
            portname: ""
        upstream: errors.internal:80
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
      status:
        - 404
        - 503
      intercept: true
      noendpoints: true
      keepstatus: false
  compression:
    - encoding: gzip
      level: 5
      minlength: 256
      types:
        - text/html
      skipagents: MSIE
  mirrors:
    - backend:
        service:
            namespace: ""
            name: ""
            port: 0
            portname: ""
        upstream: shadow.internal:80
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
      percent: 12.5
      host: shadow.example
      target: /copy
      nobody: true
  defaults:
    - timeouts.connect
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
    path: /b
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
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry:
    attempts: 0
    onreset: true
    ontimeout: false
    onstatus: []
    nonidempotent: true
    backoff: 0s
    within: 0s
  affinity:
    cookie: sticky
    path: ""
    domain: ""
    maxage: 0s
    secure: false
    httponly: true
    samesite: ""
    expires: 0s
    secureovertls: true
  cors:
    alloworigins:
        - https://shop.example
    singlelabel: false
    alloworiginpatterns: []
    allowmethods: ""
    allowheaders: ""
    exposeheaders: ""
    allowcredentials: true
    maxage: 0
    reflect: true
    preflightstatus: 0
    forwarddenied: false
    anyoptions: false
    beforeredirect: true
    skipredirect: false
  policies: []
  closed: ""
  response: null
  requesttemplates: []
  responsetemplates: []
  verbatim:
    location: true
    cookiepath: false
    cookiedomain: true
  sendprefix: false
  bufferrequest: true
  hsts: ""
  errorpages:
    - backend:
        service:
            namespace: ""
            name: ""
            port: 0
            portname: ""
        upstream: errors.internal:80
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
      status:
        - 500
      intercept: true
      noendpoints: false
      keepstatus: true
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
    path: /c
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
  maxbodysize: 0
  back: []
  extradirectives: []
  timeouts:
    request: 0s
    attempt: 0s
    connect: 0s
    read: 0s
    write: 0s
  retry:
    attempts: 0
    onreset: false
    ontimeout: false
    onstatus: []
    nonidempotent: false
    backoff: 0s
    within: 0s
  affinity: null
  cors:
    alloworigins:
        - '*'
    singlelabel: false
    alloworiginpatterns: []
    allowmethods: ""
    allowheaders: ""
    exposeheaders: ""
    allowcredentials: false
    maxage: 0
    reflect: false
    preflightstatus: 0
    forwarddenied: true
    anyoptions: true
    beforeredirect: true
    skipredirect: false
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
    path: /d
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
  cors:
    alloworigins:
        - '*'
    singlelabel: false
    alloworiginpatterns: []
    allowmethods: ""
    allowheaders: ""
    exposeheaders: ""
    allowcredentials: false
    maxage: 0
    reflect: false
    preflightstatus: 0
    forwarddenied: false
    anyoptions: false
    beforeredirect: false
    skipredirect: true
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
    path: /gone
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  backends: []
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
  response:
    status: 410
    text: It is gone.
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
    path: /admin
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
      upstream: admin.internal:80
      scheme: ""
      casecret: ""
      sni: ""
      weight: 1
      invalid: true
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
  closed: guard-dropped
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
