index:
    - dataplane: 3
      unknown: 0
      clusterdomain: ""
    - unknown: 1
      clusterdomain: ""
