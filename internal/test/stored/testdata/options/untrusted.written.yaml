rewrite:
    - allowedhosts: []
      allowanyhost: false
      regexp:
        patternbytes: 0
        instructions: 0
        budget: 0
      maxlength: 0
      maxregexps: 0
      untrusted: true
