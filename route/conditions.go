package route

// Conditions as the caller writes them.

import "fmt"

// Conditions restricts a route beyond its Pattern. All conditions must hold, so
// the zero value matches every request.
//
// Scheme and Query are read from the URL and the rest from the [Request]. If
// the Request is nil, every method, header and cookie condition fails, even
// Absent and the negated tests.
//
// Routes with the same host and path are indexed by their Equals conditions, whatever
// their priorities, so a lookup among any number that differ in those values tests only
// the routes that have the request's. Routes that differ in other ways, or by the names
// that they test, are tested one after the other.
type Conditions struct {
	// Scheme is "http", "https", or empty for both.
	Scheme string `json:",case:ignore"`
	// Methods lists the allowed methods, case-sensitively. Empty allows all.
	// Unlike in http.ServeMux, GET does not include HEAD.
	Methods []string `json:",case:ignore"`
	// Headers tests request headers. Names are case-insensitive.
	Headers []Condition `json:",case:ignore"`
	// Cookies tests cookies. Names are case-sensitive, and values include any
	// quotes.
	Cookies []Condition `json:",case:ignore"`
	// Query tests decoded query parameters. An undecodable name is compared byte
	// for byte, and a stray "%" in a value is literal.
	Query []Condition `json:",case:ignore"`
}

// A Condition tests one header, cookie or query parameter. For a repeated
// cookie or parameter it tests the first; repeated headers are joined as in
// [Request].
type Condition struct {
	Name  string `json:",case:ignore"`
	Test  Test   `json:",case:ignore"`
	Value string `json:",case:ignore"` // literal text, an expression for Matches and NotMatches, or empty for Present and Absent
}

// A Test says how a value is compared. The zero Test is Equals.
type Test int8

const (
	Equals     Test = iota // the value is Condition.Value
	BeginsWith             // the value begins with it
	Matches                // the whole value matches it, a regular expression of package regexp
	Present                // there is a value, which may be empty
	Absent                 // there is none

	// The negated tests hold exactly where their counterparts do not, so they also
	// hold if there is no value. Add a Present condition to require one.

	NotEquals     // the opposite of Equals
	NotBeginsWith // the opposite of BeginsWith
	NotMatches    // the opposite of Matches
)

var testNames = [...]string{"Equals", "BeginsWith", "Matches", "Present", "Absent", "NotEquals", "NotBeginsWith", "NotMatches"}

// Not returns the test that holds exactly where t does not, such as NotEquals for
// Equals and Present for Absent. It returns an unknown test unchanged.
func (t Test) Not() Test {
	if !t.valid() {
		return t
	}
	return [...]Test{
		Equals: NotEquals, NotEquals: Equals,
		BeginsWith: NotBeginsWith, NotBeginsWith: BeginsWith,
		Matches: NotMatches, NotMatches: Matches,
		Present: Absent, Absent: Present,
	}[t]
}

// negated reports whether t holds if there is no value.
func (t Test) negated() bool { return t >= Absent }

// String returns the Go name of the test, or Test(n) for an unknown one.
func (t Test) String() string {
	if !t.valid() {
		return fmt.Sprintf("Test(%d)", int8(t))
	}
	return testNames[t]
}

func (t Test) valid() bool { return 0 <= t && int(t) < len(testNames) }

// String returns the condition in one line, such as `X-Canary Equals "always"`.
func (c Condition) String() string {
	s := c.Name + " " + c.Test.String()
	if c.Test != Present && c.Test != Absent {
		s += " " + quote(c.Value)
	}
	return s
}

// A Request provides the method and headers for matching conditions. Use
// rewritehttp.Of to adapt an *http.Request.
//
// Header is called with canonical names, such as X-Canary, and returns the
// value and whether the header is present. Repeated headers are joined with ",
// ", or "; " for Cookie. A lookup does not retain the Request.
type Request interface {
	Method() string
	Header(name string) (value string, ok bool)
}
