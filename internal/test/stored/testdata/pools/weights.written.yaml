- name: stable
  weight: 90
  invalid: false
- name: canary
  weight: 10
  invalid: false
- name: gone
  weight: 5
  invalid: true
- name: drained
  weight: 0
  invalid: false
