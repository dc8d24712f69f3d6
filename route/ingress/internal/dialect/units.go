package dialect

// This file has the advice for numbers whose unit is implied. It asks for a conversion, because
// whoever is only told to write an integer drops the unit, and 5m becomes five seconds.

const (
	secondsName      = "number of seconds"
	wantSeconds      = "the time converted to seconds, as an integer, such as 300 for 5m"
	wantMilliseconds = "the time converted to milliseconds, as an integer, such as 5000 for 5s"

	// WantPerSecond and WantPerMinute say what to write for a limit on requests.
	WantPerSecond = "the rate converted to requests per second, as an integer"
	WantPerMinute = "the rate converted to requests per minute, as an integer"
	// WantConnections says what to write for a limit on connections.
	WantConnections = "how many connections may be open at the same time, as an integer, since this is not a rate"
)

// These types accept what [Count] or [Int] accepts, and keep the number in its own unit.
var (
	Age       = &Type{secondsName, wantSeconds, Count.Parse}
	SignedAge = &Type{secondsName, wantSeconds, Int.Parse}
	Bytes     = &Type{"number of bytes", "the size converted to bytes, as an integer, such as 1024 for 1k", Count.Parse}
)
