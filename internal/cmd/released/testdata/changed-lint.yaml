# The stored manifests for which lint exits with a higher status than in a release. There are none.
[]
