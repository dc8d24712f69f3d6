# readdress lint entries.yaml
- when: {scheme: http}
  priority: 1
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- {host: shop.example, upstream: "app:80"}
