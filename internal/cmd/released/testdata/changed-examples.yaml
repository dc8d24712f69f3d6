# The Examples of a release that print something else with today's library.

- why: A note that needs no action is no longer made.
  releases: [ac5c947]
  now:
    Example_manifests: |-
        route 0 shop.example/api Prefix: chosen
        TrimPathPrefix("/api") changed https://shop.example/a%2Fb
        backend 0 <nil>

- why: A port name is reported if there is no Service to resolve it.
  releases: [ac5c947]
  now:
    route/ingress/Example: api.shop.svc.cluster.local:8080 1 0

- why: The warnings no-host and contour-trailing-slash are notes, because they need no action.
  releases: [ac5c947, 3831f50]
  now:
    route/ingress/ExampleEach: |-
        web.shop.svc.cluster.local:80
        note: Ingress shop/web rules[0]: no-host: a rule without a host serves every host that has no Ingress path of its own
        warning: Ingress shop/web rules[0].paths[0]: default-port: the backend has no port, so 80 is used
    route/ingress/contour/ExampleOptions_Translate: |-
        shop.example.com/docs Prefix ReplacePathPrefix("/docs", "/v1")
        shop.example.com/docs TextPrefix ReplacePathText("/docs", "/v1")
        note contour-trailing-slash

- why: >-
    A rule with req_method_in is read, where it was refused. It has no actions, and the Example
    indexes Rules without checking its length.
  releases: [ac5c947]
  now:
    route/ingress/bfe/ExampleRead: |-
        foo.com/v1 Prefix TrimPathPrefix("/v1")
        bar.com/v1 Prefix TrimPathPrefix("/v1")
        exit status 2: panic: runtime error: index out of range [0] with length 0

- why: >-
    A path whose rule is invalid gives a closed entry, so that no broader route gets its requests.
    It has no rules, and the Example indexes Rules without checking its length.
  releases: [ac5c947]
  now:
    route/ingress/haproxy/ExampleNew: 'exit status 2: panic: runtime error: index out of range [0] with length 0'

- why: A condition on a cookie is written as an expression on the Cookie header, where it was left out.
  releases: [ac5c947]
  now:
    route/ingress/gateway/ExampleWrite: |-
        {
          "apiVersion": "gateway.networking.k8s.io/v1",
          "kind": "HTTPRoute",
          "metadata": {
            "namespace": "shop",
            "name": "web-shop-example-com"
          },
          "spec": {
            "parentRefs": [
              {
                "name": "public"
              }
            ],
            "hostnames": [
              "shop.example.com"
            ],
            "rules": [
              {
                "matches": [
                  {
                    "path": {
                      "type": "PathPrefix",
                      "value": "/app"
                    }
                  }
                ],
                "filters": [
                  {
                    "type": "URLRewrite",
                    "urlRewrite": {
                      "path": {
                        "type": "ReplacePrefixMatch",
                        "replacePrefixMatch": "/"
                      }
                    }
                  }
                ],
                "backendRefs": [
                  {
                    "name": "app",
                    "port": 80
                  }
                ]
              },
              {
                "matches": [
                  {
                    "path": {
                      "type": "PathPrefix",
                      "value": "/app"
                    },
                    "headers": [
                      {
                        "type": "RegularExpression",
                        "name": "Cookie",
                        "value": "^(.*;)?\\s*canary=always\\s*(;.*)?$"
                      }
                    ]
                  }
                ],
                "backendRefs": [
                  {
                    "name": "app",
                    "port": 80
                  }
                ]
              }
            ]
          }
        }

- why: Messages were reworded.
  releases: [ac5c947]
  now:
    rewrite/ExampleCompile: |-
        rule 0, TrimPathPrefix, prefix[1]:
          "/api/../v1" has the dot-segment ".." at offset 5: write the resolved path
        rule 2, SetScheme, scheme:
          "ftp": write http or https, in lower case
    rewrite/ExampleInverse_With: |-
        rewrite: rule 0: RewritePath: has no inverse: the regular expression is not a segment prefix rewrite
        /shop/login true
        id=1; Path=/shop true
    rewrite/rewritehttp/ExampleMiddleware_reload: |-
        200 old.example /users
        rewrite: rule 0: TrimPathPrefix: prefix[0]: "/v1/.." has the dot-segment ".." at offset 4: write the resolved path
        200 old.example /users
        200 new.example /v2/users
    route/ExampleNewTable: |-
        route 0: Pattern.Path: "/api/../admin" has the dot-segment ".." at offset 5: write the resolved path
        good true
    route/ingress/ExampleParseSize: |-
        104857600 <nil>
        0 "a lot" is not a valid size: write a number of bytes, optionally with k, m or g
    route/ingress/ExampleProblem: |-
        Ingress shop/api: Accepted is False
          error: unknown-service: there is no Service api in namespace shop: requests are answered with 500
        Ingress shop/web: Accepted is True
          warning: default-port: the backend has no port, so 80 is used
    route/ingress/bfe/ExampleNew: |-
        foo.com/shop Prefix
          TrimPathPrefix("/shop")
          blue.default.svc.cluster.local:80 80
          green.default.svc.cluster.local:80 20
        warning: Ingress default/shop: bfe.ingress.kubernetes.io/router.heder: bfe-unknown: BFE has no such annotation: did you mean bfe.ingress.kubernetes.io/router.header?
    route/ingress/kong/ExampleNew: |-
        shop.example.com/share Prefix ReplacePathPrefix("/share", "/base")
        warning: Ingress default/shop: konghq.com/preserve-hosts: kong-unknown: Kong has no such annotation: did you mean konghq.com/preserve-host?
    route/ingress/nginx/ExampleNew_exclusion: 'error: Ingress default/api rules[0].paths[0]: path at offset 6: nginx-regex: path /api/((?!admin|debug).*): RE2 has no negative lookahead: (?! at offset 6; write the path /api/(.*) here, and add the longer paths /api/admin and /api/debug, which take precedence: send them to another backend; the path is not served'
    route/ingress/traefik/ExampleNew: |-
        example.com/api Prefix api.default.svc.cluster.local:80 false
        TrimPathPrefix("/api")
        example.com/api Prefix  true
        error: Ingress default/web: traefik.ingress.kubernetes.io/router.middlewares: traefik-middleware: there is no Middleware for "default-strip@file": provide the object, and refer to it as namespace-name@kubernetescrd; the path answers 500; see Ingress default/web rules[0].paths[0]
    visibility/ExampleIndex_Conditions: |-
        visibility: a NAMESPACE entry cannot use a waypoint in another namespace
        istio.io/VisibilityApplied True Namespace
          the visibility of the entry is its own namespace
        istio.io/WaypointBound False CrossNamespaceWaypointForbidden
          the visibility of the entry forbids the use of shared/canary
    visibility/ExampleParseAddress: |-
        240.240.0.1/32 <nil>
        10.0.0.0/8 <nil>
        invalid Prefix visibility: invalid address "fe80::1%eth0": write one like 10.0.0.1, 10.0.0.0/8 or 2001:db8::/32
    visibility/ExampleResolver_Warnings: '[policies[0]: the policy makes entries PUBLIC when a label is missing or different, which includes new namespaces: require a label to be present (negative-only-grant)] <nil>'
    visibility/ExampleValidateExportTo: |-
        visibility: exportTo[1]: the entry's own namespace is listed twice: write "." once
        visibility: exportTo: "*" cannot be combined with other items: write it alone for everyone, or list only the others

- why: >-
    The hook "forward" can only mean Forward, so it is read. Up to 69fd023, the advice "write true"
    also deleted the whole query for somebody who had named one parameter.
  releases: [ac5c947, 3831f50, 6ad1c0e, 84c8ca6, ce4ac5d, 79f5927, c20bcfd, 5415fd1, 6970817, b09b852, 268c4ff, b53ab64, 173a4f8, 180c381, 69fd023, 8593f72, b5353dd, 4e30ef0, ca71cb0, 6896b48]
  now:
    rewrite/ExampleParseRules: |-
        4 <nil>
        rewrite: rule 3 (rules.json[3]@165): SetPath: path: "status" has no slash at offset 0: write "/status"
        rewrite: rule 1 (rules.json[1]@76): write {"dropQuery": true} to delete the whole query, or {"deleteQuery": ["name"]} for single parameters, or remove the rule to keep the query

- why: An order in quotes is read, as BFE reads it.
  releases: [ac5c947, 3831f50, 6ad1c0e, 84c8ca6, ce4ac5d, 79f5927, c20bcfd, 5415fd1, 6970817, b09b852, 268c4ff, b53ab64, 173a4f8, 180c381, 69fd023, 8593f72, b5353dd, 4e30ef0, ca71cb0, 6896b48]
  now:
    annotation/ExampleParse: |-
        annotation: bfe.ingress.kubernetes.io/rewrite-url.host[0]@16: "exa mple.com": ' ' is not allowed in a host
        annotation: bfe.ingress.kubernetes.io/rewrite-url.path-add: unknown key: write bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add
        annotation: bfe.ingress.kubernetes.io/rewrite-url.query-rename[0]@41: one "}" too many: remove it

- why: The advice to write "*" alone did not say that this exports to everyone.
  releases: [3831f50, 6ad1c0e, 84c8ca6, ce4ac5d, 79f5927, c20bcfd, 5415fd1, 6970817, b09b852, 268c4ff, b53ab64, 173a4f8, 180c381, 69fd023]
  now:
    visibility/ExampleValidateExportTo: |-
        visibility: exportTo[1]: the entry's own namespace is listed twice: write "." once
        visibility: exportTo: "*" cannot be combined with other items: write it alone for everyone, or list only the others
