global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints:
  web: {address: "{{.Listen.HTTP}}"}
  websecure: {address: "{{.Listen.HTTPS}}", http: {tls: {}}}
serversTransport: {maxIdleConnsPerHost: 1024}
providers:
  file: {filename: traefik-routes.yaml, watch: false}
