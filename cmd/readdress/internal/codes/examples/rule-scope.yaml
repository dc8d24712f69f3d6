# readdress lint rules.json
[{"action": {"rewriteURL": ["/?p={id}", "/posts/{id}"]}}]
