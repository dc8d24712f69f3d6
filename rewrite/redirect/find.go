package redirect

// The ways to ask a List.

import (
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// An Answer is the outcome of [List.Find] and [List.FindRequest].
type Answer struct {
	Rule     int    // the index of the rule that has matched, or -1
	Status   int    // to respond with, or 0 if the request is to be served as usual
	Location string // empty unless Status is that of a redirect
}

var noAnswer = Answer{Rule: -1}

// A Request gives [List.FindRequest] the headers of a request. rewritehttp.Of returns one for net/http.
//
// If it also has a method Method() string, as that one does, a rule without a Status answers 308 to other
// methods than GET and HEAD. Otherwise every request counts as a GET.
type Request interface {
	// Header returns the value of a header, and whether it is present. The name is spelled as in
	// Accept-Language. The values of a repeated header are to be joined with ", ", or "; " for Cookie.
	Header(name string) (value string, ok bool)
}

// Find returns the answer of the first rule that matches u, which must have passed
// [rewrite.Input.Clean], for a GET without headers. Use [List.FindRequest] if you serve other methods too.
// Behind a balancer that ends TLS, set u.Scheme to the client's scheme. Put the Location into the header
// as it is, because http.Redirect would change its path.
//
// A rule that would redirect to u itself, even with a fragment, ends the search with Status 0.
// Spellings that mean the same, such as a default port or %61 for "a", make no difference to that. Unless
// the rule drops the query, it is enough that the query of u begins with the pairs of To, so that a rule
// from /join to /join?kind=a redirects only once. The path "*" matches no rule.
//
// An error matches [rewrite.ErrRefused], and the caller should respond with 400. It also matches ErrBudget or
// ErrTooLong beyond the limits of the package, ErrDotSegment or ErrPath if captures would make a
// dot-segment or separate the characters of an escape, and ErrHost if the host of the Location would be empty, too long or not
// allowed. The Answer is then that for no rule.
//
// Find allocates only the Location, which shares no memory with u and may be kept. The exceptions
// are URLs of many kilobytes, the cases that [rewrite.Scratch] names, and the build tag purego.
func (l *List) Find(u rewrite.URL) (Answer, error) { return l.FindRequest(u, nil) }

// FindRequest is like [List.Find] for a request with the method and headers of r, which may be nil. It asks r at
// most once for each header, and only if the other conditions of a rule hold. It allocates as Find does,
// apart from what r needs to join a repeated header.
//
// If a header decides the answer for a URL, every response for that URL has to name it in Vary, or a
// cache gives it to the wrong clients. Package redirecthttp takes care of that. Other callers can
// add all the names in the Headers and UnlessHeaders of their rules. Join them in one line with those
// that the response has, because nginx 1.22 reads only the last line, and leave a "*" alone.
func (l *List) FindRequest(u rewrite.URL, r Request) (Answer, error) {
	if !l.mayMatch(&u) {
		return noAnswer, nil
	}
	s := newSearch(l, &u, r)
	s.findFrom(0)
	answer, err := s.answer()
	s.release()
	return answer, err
}

func (l *List) mayMatch(u *rewrite.URL) bool { return l != nil && strings.HasPrefix(u.Path, "/") }
