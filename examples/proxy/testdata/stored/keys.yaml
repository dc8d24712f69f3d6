- host: shop.example
  path: /users/{id}
  type: Template
  priority: 2
  when:
    scheme: https
    methods: [GET, HEAD]
    headers: [{name: X-Canary, value: always}]
    cookies: [{name: session, test: Present}]
    query: [{name: version, test: BeginsWith, value: '2.'}]
  rules:
  - {hook: Forward, order: 1, action: {setHost: users.internal}}
  backends:
  - {name: 127.0.0.1:9001, weight: 90}
  - {name: 127.0.0.1:9002, weight: 10, invalid: true}
