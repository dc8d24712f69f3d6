- hook: BeforeLocation
  order: -1
  action: ReplacePathPrefix("/v1", "/api")
  origin:
    key: ""
    index: 0
    offset: 0
- hook: AfterLocation
  order: 2
  action: TrimPathPrefix("/api")
  origin:
    key: ""
    index: 0
    offset: 0
- hook: Forward
  order: 0
  action: SetHost("api.internal")
  origin:
    key: ""
    index: 0
    offset: 0
- hook: AfterLocation
  order: 0
  action: Last(DropQuery())
  origin:
    key: ""
    index: 0
    offset: 0
