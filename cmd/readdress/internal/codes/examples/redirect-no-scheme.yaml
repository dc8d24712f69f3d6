# readdress lint entries.yaml
- path: /shop
  redirect: {status: 301, location: www.shop.example/start}
