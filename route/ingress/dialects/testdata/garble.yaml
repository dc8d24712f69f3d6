# Valid values that TestNoGarbledValuePanicsHeavy garbles, beside those of exact.yaml and the defaults of the rows.
#
# "values" has those of annotations and ConfigMap keys, by an expression for the dialect, a space and the key.
values:
  '^nginx (permanent|temporal)-redirect$': ['https://new.example$request_uri', '$scheme://$host/x$uri$is_args$args']
  '^nginx(org)? rewrite-target$': ['/v2/$2?page=$1']
  '^nginx (upstream-vhost|x-forwarded-prefix|upstream-hash-by|auth-cache-key)$': ['$host/${request_uri}']
  '^nginx (global-)?auth-(url|signin)$': ['https://sso.example/check?rd=$scheme://$host$request_uri']
  '^nginx mirror-target$': ['https://copy.example$request_uri']
  '^nginx(org)? proxy-(redirect|cookie)-(from|to|path|domain)$': ['~^/a(.*) /$1']
  '^nginx (configuration|server)-snippet$':
  - 'rewrite ^/a/(.*)$ /$1? break; add_header A "${host}";'
  - 'if ($http_a ~* "b") { return 301 https://$host$request_uri; }'
  '^nginx server-snippet$': ['location ~ ^/x { deny all; }']
  '^nginx auth-snippet$': ['proxy_set_header A $http_a;']
  '^nginxorg (location|server)-snippets$': ['proxy_set_header A "$remote_user";']
  '^nginxorg rewrites$': ['serviceName=web rewrite=/$1']
  '^nginxorg (proxy-set-headers|add-header)$': ['A: b,C']
  '(source-range|(allow|deny)-list)$': ['192.0.2.0/24,::1']
  ' cors-allow-origin$': ['https://*.shop.example']
  ' (cors-allow-(headers|methods)|auth-response-headers)$': ['A-B, C']
  ' (server-alias|server-alias-regex|host-aliases)$': ['*.b.example']
  '^haproxy path-rewrite$': ['/a/(.*) /\1']
  '^haproxy (request|response)-set-header$': ['A "%[src]"']
  '^haproxy(-ingress)? (backend-config-snippet|config-backend)$': ['http-request deny if { path_beg /a } !{ src 192.0.2.1 }']
  '^haproxy-ingress (rewrite-target|redirect-to|app-root)$': ['/b/\1']
  '^traefik redirect-(regex|replacement)$': ['^https://(.*)/${1}']
  '^traefik router.middlewares$': ['default-a@kubernetescrd']
  '^kong rewrite$': ['/b/$1\$']
  '^kong (path|headers\.\*)$': ['~*/b,c{1}']
  '^bfe router.condition$': ['req_header_value_in("A", "b|c", false) && !req_method_in("GET")']

# In each of "objects", every string of "garbled" is garbled, and "beside" stays as it is.
objects:
- name: Ingress
  garbled:
    kind: Ingress
    metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/use-regex: "true", nginx.ingress.kubernetes.io/rewrite-target: /$1}}
    spec:
      tls: [{hosts: [shop.example], secretName: tls}]
      rules: [{host: "*.example", http: {paths: [{path: '/a/([^/]+)\.x{1,2}$', pathType: ImplementationSpecific, backend: {service: {name: web, port: {name: http}}}}]}}]
- name: HTTPRoute
  garbled: &route
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: web}
    spec:
      parentRefs: [{name: edge}]
      hostnames: [shop.example]
      rules:
      - matches: [{path: {type: RegularExpression, value: '/b/(\d+|c)'}, headers: [{type: RegularExpression, name: A, value: 'b.*'}]}]
        filters:
        - {type: RequestRedirect, requestRedirect: {hostname: b.example, path: {type: ReplaceFullPath, replaceFullPath: /c%20}}}
      - matches: [{path: {value: /a}, method: GET, queryParams: [{name: q, value: "1"}]}]
        filters:
        - {type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: a}}
        - {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /b}}}
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: A, value: b}]}}
        - {type: CORS, cors: {allowOrigins: ["https://*.example"]}}
        backendRefs: [{name: web, port: 80}]
        timeouts: {request: 1m30s}
  beside: {apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: a}, spec: {ipAllowList: {sourceRange: [192.0.2.0/24]}}}
- name: Middlewares
  garbled:
  - {kind: Middleware, metadata: {name: a}, spec: {redirectRegex: {regex: '^http://(.*)/a', replacement: 'https://${1}/$2'}}}
  - {kind: Middleware, metadata: {name: b}, spec: {replacePathRegex: {regex: '^/a/(?P<x>.*)', replacement: '/${x}$1'}}}
  - {kind: Middleware, metadata: {name: c}, spec: {stripPrefixRegex: {regex: ['/[a-z]+/']}}}
  - {kind: Middleware, metadata: {name: d}, spec: {headers: {customRequestHeaders: {A: b}, accessControlAllowOriginListRegex: ['.*\.example']}}}
  - {kind: Middleware, metadata: {name: e}, spec: {forwardAuth: {address: 'http://sso.example/a?b', authResponseHeaders: [A]}}}
  - {kind: Middleware, metadata: {name: f}, spec: {chain: {middlewares: [{name: a}]}}}
  beside:
    kind: Ingress
    metadata:
      name: web
      annotations:
        traefik.ingress.kubernetes.io/router.middlewares: >-
          default-f@kubernetescrd, default-e@kubernetescrd, default-b@kubernetescrd, default-c@kubernetescrd, default-d@kubernetescrd
    spec: {ingressClassName: traefik, rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
- name: HTTPProxy
  garbled:
    kind: HTTPProxy
    metadata: {name: web}
    spec:
      virtualhost: {fqdn: shop.example, tls: {secretName: a/tls}, corsPolicy: {allowOrigin: ['https://.*'], allowMethods: [GET], maxAge: 1m}}
      includes: [{name: child, conditions: [{prefix: /c}]}]
      routes:
      - conditions: [{prefix: /a/}, {header: {name: A, regex: 'b|c'}}]
        services: [{name: web, port: 80}]
        pathRewritePolicy: {replacePrefix: [{replacement: /b}]}
        requestHeadersPolicy: {set: [{name: A, value: '%REQ(B)%'}]}
        cookieRewritePolicies: [{name: id, pathRewrite: {value: /c}}]
        ipAllowPolicy: [{cidr: 192.0.2.0/24, source: Peer}]
      - conditions: [{regex: '/b/(.*)'}]
        requestRedirectPolicy: {path: '/c?d=e'}
  beside: {kind: HTTPProxy, metadata: {name: child}, spec: {routes: [{conditions: [{regex: '/d.*'}], services: [{name: web, port: 80}]}]}}
- name: the objects around a route
  garbled:
  - kind: Gateway
    metadata: {name: edge}
    spec:
      gatewayClassName: c
      listeners:
      - name: https
        hostname: "*.example"
        port: 443
        protocol: HTTPS
        tls: {certificateRefs: [{name: tls, namespace: b}], options: {gateway.istio.io/tls-terminate-mode: MUTUAL}}
        allowedRoutes: {namespaces: {from: Selector, selector: {matchExpressions: [{key: a, operator: NotIn, values: [b]}]}}}
  - {kind: GatewayClass, metadata: {name: c}, spec: {controllerName: traefik.io/c}}
  - {kind: ReferenceGrant, metadata: {name: a, namespace: b}, spec: {from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: default}], to: [{kind: Secret}]}}
  - {kind: BackendTLSPolicy, metadata: {name: a}, spec: {targetRefs: [{name: web}], validation: {hostname: a.example, wellKnownCACertificates: System}}}
  - {kind: Service, metadata: {name: web}, spec: {ports: [{name: http, port: 80, appProtocol: kubernetes.io/h2c}]}}
  - {kind: Middleware, metadata: {name: a}, spec: {basicAuth: {secret: users}}}
  - {kind: Secret, metadata: {name: users}, stringData: {users: 'a:$apr1$b$c'}}
  beside: *route
