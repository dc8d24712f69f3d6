tls: {stores: {default: {defaultCertificate: {certFile: cert.pem, keyFile: key.pem}}}}
http:
  routers:
    shop:
      rule: Host(`shop.example`) && PathPrefix(`/api/`)
      middlewares: [strip, add, host]
      service: catalog
    secure:
      rule: Host(`shop.example`) && PathPrefix(`/tls/`)
      middlewares: [strip, add, host]
      service: secure
  middlewares:
    strip: {stripPrefix: {prefixes: [/api, /tls]}}
    add: {addPrefix: {prefix: /v2}}
    host: {headers: {customRequestHeaders: {Host: catalog.internal}}}
  services:
    catalog: {loadBalancer: {servers: [{url: "http://{{.Backend.HTTP}}"}]}}
    secure: {loadBalancer: {servers: [{url: "https://{{.Backend.HTTPS}}"}]}}
