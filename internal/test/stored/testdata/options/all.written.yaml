rewrite:
    - allowedhosts:
        - '*.internal'
      allowanyhost: false
      regexp:
        patternbytes: 1000
        instructions: 2000
        budget: 3000
      maxlength: 4000
      maxregexps: 50
    - allowedhosts: []
      allowanyhost: true
      regexp:
        patternbytes: 0
        instructions: 0
        budget: 0
      maxlength: 0
      maxregexps: 0
input:
    - dotsegments: 0
      normalize: true
      mergeslashes: false
      strict: false
      maxlength: 8000
    - dotsegments: 1
      normalize: false
      mergeslashes: true
      strict: false
      maxlength: 0
    - dotsegments: 2
      normalize: false
      mergeslashes: false
      strict: true
      maxlength: 0
url:
    - scheme: https
      host: shop.example
      path: /a%2Fb
      rawquery: a=1
      forcequery: false
    - scheme: ""
      host: ""
      path: /
      rawquery: ""
      forcequery: true
annotation:
    - prefix: example.com/
      tableorder: true
      rewrite:
        allowedhosts: []
        allowanyhost: true
        regexp:
            patternbytes: 0
            instructions: 0
            budget: 0
        maxlength: 0
        maxregexps: 0
route:
    - anydepthwildcard: true
      trynexthost: false
      regexp:
        patternbytes: 0
        instructions: 0
        budget: 5000
    - anydepthwildcard: false
      trynexthost: true
      regexp:
        patternbytes: 0
        instructions: 0
        budget: 0
split:
    - phase: 7
      schedule: 0
      salt: 18446744073709551615
    - phase: 0
      schedule: 1
      salt: 0
buckets:
    - gap: true
nginx:
    - names: 0
      rows: 1
      invalid: invalid-backend
      key: $request_id
    - names: 1
      rows: 0
      invalid: ""
      key: ""
index:
    - dataplane: 0
      unknown: 2
      clusterdomain: cluster.example
    - dataplane: 1
      unknown: 0
      clusterdomain: ""
    - dataplane: 2
      unknown: 1
      clusterdomain: ""
