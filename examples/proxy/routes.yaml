- path: /v1 # the old name of /api
  rules:
  - {hook: BeforeLocation, action: {replacePathPrefix: [/v1, /api]}}
- path: /api
  rules:
  - action: {trimPathPrefix: /api}
  - {hook: Forward, action: {setHost: api.internal}}
  user: {cookie: session}
  backends:
  - {name: stable, weight: 90, servers: [127.0.0.1:9001, 127.0.0.1:9003]}
  - {name: canary, weight: 10, servers: [127.0.0.1:9002]}
- path: /api
  when: {headers: [{name: X-Canary, value: always}]}
  rules:
  - action: {trimPathPrefix: /api}
  - {hook: Forward, action: {setHost: api.internal}}
  backends:
  - {name: canary, weight: 1, servers: [127.0.0.1:9002]}
