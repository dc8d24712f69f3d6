global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints:
  web: {address: "{{.Listen}}"}
serversTransport: {maxIdleConnsPerHost: 1024}
providers:
  file: {filename: traefik-routes.yaml, watch: false}
