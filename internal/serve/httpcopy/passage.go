package httpcopy

import (
	"net/http"

	"github.com/readdress/readdress/rewrite"
)

// A Passage is a handler of the library that lets a guard in front of it see the next one.
type Passage struct {
	http.HandlerFunc
	Next    http.Handler
	Touches rewrite.Changes // what its rules can change before the hook Forward
}
