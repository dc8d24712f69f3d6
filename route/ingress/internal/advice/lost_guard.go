package advice

import "github.com/readdress/readdress/route/ingress"

// Refusal returns the problem that reports e.
func Refusal(e *ingress.LostGuardError) ingress.Problem {
	detail := "nothing is served, because this may have lost a guard: " + e.Cause.Detail
	return ingress.Problem{Code: ingress.CodeLostGuard, Source: e.Cause.Source, Origin: e.Cause.Origin, Status: 500, Detail: detail, Err: e}
}
