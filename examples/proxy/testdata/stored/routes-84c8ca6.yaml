- path: /v1 # the old name of /api
  rules:
  - {hook: BeforeLocation, action: {replacePathPrefix: [/v1, /api]}}
- path: /api
  rules:
  - action: {trimPathPrefix: /api}
  - {hook: Forward, action: {setHost: api.internal}}
  backends:
  - {name: 127.0.0.1:9001, weight: 90}
  - {name: 127.0.0.1:9002, weight: 10}
- path: /api
  when: {headers: [{name: X-Canary, value: always}]}
  rules:
  - action: {trimPathPrefix: /api}
  backends:
  - {name: 127.0.0.1:9002, weight: 1}
