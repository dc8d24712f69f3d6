- role: None
  host: shop.example
  path: /none
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- role: AppRoot
  host: shop.example
  path: /approot
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- role: Upgrade
  host: shop.example
  path: /upgrade
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- role: OtherPort
  host: shop.example
  path: /otherport
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- role: Rejected
  host: shop.example
  path: /rejected
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
- role: OverBudget
  host: shop.example
  path: /overbudget
  redirect: {status: 308, rules: [{action: {setScheme: https}}]}
