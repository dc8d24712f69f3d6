# readdress lint entries.yaml
- host: www.shop.example
  redirect: {status: 301, location: "https://shop.example$request_uri"}
