# readdress lint entries.yaml
- path: /manual
  redirect: {status: 301, location: /manual/start}
