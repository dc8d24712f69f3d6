# The tags and the methods for encoding that differ from those of the newest release.
[]
