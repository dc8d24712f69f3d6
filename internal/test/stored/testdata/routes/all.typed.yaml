- pattern: {host: shop.example, path: /api, priority: 3}
  when:
    scheme: https
    methods: [GET, HEAD]
    headers:
    - {name: x-equals, test: Equals, value: v1}
    - {name: x-beginswith, test: BeginsWith, value: v1}
    - {name: x-matches, test: Matches, value: '^v[0-9]+$'}
    - {name: x-present, test: Present}
    - {name: x-absent, test: Absent}
    - {name: x-notequals, test: NotEquals, value: v1}
    - {name: x-notbeginswith, test: NotBeginsWith, value: v1}
    - {name: x-notmatches, test: NotMatches, value: '^v[0-9]+$'}
    cookies: [{name: session, test: Present}]
    query: [{name: version, value: 1.10}]
  value: api
- {pattern: {path: /a, type: Prefix}, value: prefix}
- {pattern: {path: /b, type: Exact}, value: exact}
- {pattern: {path: /c, type: TextPrefix}, value: textprefix}
- {pattern: {path: '/d[0-9]+', type: Regex}, value: regex}
- {pattern: {path: '/e[0-9]+', type: RegexFirst}, value: regexfirst}
- {pattern: {path: '/users/{id}', type: Template}, value: template}
