# readdress lint entries.yaml
- path: /guide
  redirect: {status: 301, pattern: '^/guide/(.*)', template: '/manual#$1'}
