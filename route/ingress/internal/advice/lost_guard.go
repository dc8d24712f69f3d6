package advice

import "github.com/readdress/readdress/route/ingress"

// Refusal returns the problem that reports e.
func Refusal(e *ingress.LostGuardError) ingress.Problem {
	unplaced := ingress.LostGuardError{Cause: e.Cause} // a problem has its position in Source and Origin
	return ingress.Problem{Code: ingress.CodeLostGuard, Source: e.Cause.Source, Origin: e.Cause.Origin, Status: 500, Detail: unplaced.Error(), Err: e}
}
