rewrite:
- allowedHosts: ['*.internal']
  regexp: {patternBytes: 1000, instructions: 2000, budget: 3000}
  maxLength: 4000
  maxRegexps: 50
- {allowAnyHost: true}
input:
- {dotSegments: RefuseDotSegments, normalize: true, maxLength: 8000}
- {dotSegments: KeepDotSegments, mergeSlashes: true}
- {dotSegments: ResolveDotSegments, strict: true}
url:
- {scheme: https, host: shop.example, path: '/a%2Fb', rawQuery: 'a=1'}
- {path: /, forceQuery: true}
annotation: [{prefix: example.com/, tableOrder: true, rewrite: {allowAnyHost: true}}]
route: [{anyDepthWildcard: true, regexp: {budget: 5000}}, {tryNextHost: true}]
split: [{schedule: Tijdeman, phase: 7, salt: 18446744073709551615}, {schedule: SmoothWRR}]
buckets: [{gap: true}]
nginx:
- {names: Injective, rows: Percent, invalid: invalid-backend, key: '$request_id'}
- {names: NKG, rows: Star}
index:
- {dataPlane: Ambient, unknown: UnknownAll, clusterDomain: cluster.example}
- {dataPlane: Envoy, unknown: UnknownDeny}
- {dataPlane: Gateway, unknown: UnknownPublic}
