http:
  routers:
    shop:
      rule: Host(`shop.example`) && PathPrefix(`/api/`)
      middlewares: [strip, add, host]
      service: catalog
  middlewares:
    strip: {stripPrefix: {prefixes: [/api]}}
    add: {addPrefix: {prefix: /v2}}
    host: {headers: {customRequestHeaders: {Host: catalog.internal}}}
  services:
    catalog: {loadBalancer: {servers: [{url: "http://{{.Backend}}"}]}}
