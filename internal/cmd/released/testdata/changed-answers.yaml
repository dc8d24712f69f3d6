# The requests that are answered otherwise than by the newest release.
[]
