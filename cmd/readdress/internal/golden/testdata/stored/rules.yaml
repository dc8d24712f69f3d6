rules: rules.json
mode: strict
enforce: yes
cases:
- {request: 'http://shop.example/api/a', url: 'http://shop.example/a'}
