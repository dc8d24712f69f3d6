routes:
- path: /
