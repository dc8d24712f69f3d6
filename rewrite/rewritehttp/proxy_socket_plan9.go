package rewritehttp

// isBrokenPipe is false, because Plan 9 has no EPIPE.
func isBrokenPipe(error) bool { return false }
