# The stored manifests for which lint exits with a higher status than in the newest release.
[]
