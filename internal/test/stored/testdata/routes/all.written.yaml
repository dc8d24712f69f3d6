- pattern:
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
  value: api
- pattern:
    host: ""
    path: /a
    type: 0
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: prefix
- pattern:
    host: ""
    path: /b
    type: 1
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: exact
- pattern:
    host: ""
    path: /c
    type: 2
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: textprefix
- pattern:
    host: ""
    path: /d[0-9]+
    type: 3
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: regex
- pattern:
    host: ""
    path: /e[0-9]+
    type: 4
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: regexfirst
- pattern:
    host: ""
    path: /users/{id}
    type: 5
    priority: 0
  when:
    scheme: ""
    methods: []
    headers: []
    cookies: []
    query: []
  value: template
