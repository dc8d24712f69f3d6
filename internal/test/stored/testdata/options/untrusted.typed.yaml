rewrite:
- untrusted: true
