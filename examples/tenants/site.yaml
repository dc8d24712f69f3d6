redirects:
  - {path: ^/about$, to: /über-uns}
  - {path: '^/blog/(\d{4})/(.+)$', to: 'https://blog.example/$1/$2'}
rules:
  - action: {rewritePathTemplate: ['/products/{id}', '/product.html?id={id}']}
