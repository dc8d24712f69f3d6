package httpedit

// IsBrokenPipe is false, because Plan 9 has no EPIPE.
func IsBrokenPipe(error) bool { return false }

// IsHangUp is false for the same reason.
func IsHangUp(error) bool { return false }
