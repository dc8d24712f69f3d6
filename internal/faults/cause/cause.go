// Package cause has the errors by which a problem says what is wrong to code as well as
// to people. They travel as the arguments of a message and as the Err of a problem.
package cause

import (
	"errors"
	"fmt"
)

var (
	// ErrNamespace is the cause of a reference that may not leave the namespace of its
	// object. Its text follows the name of what is referred to.
	ErrNamespace = errors.New("is in another namespace")
	// ErrHost is the cause of a host that Kubernetes rejects.
	ErrHost = errors.New("the host is invalid")
	// ErrDuplicate is the cause of a route that has the host, path and conditions of another.
	ErrDuplicate = errors.New("the route is a duplicate")
	// ErrSameService is the cause of a finding about two routes that lead to the same Service
	// in their own namespace.
	ErrSameService = errors.New("the routes have the same Service")
	// ErrContraryRoute is the cause of a warning about a kustomization that skips no file, but leaves out,
	// moves or renames a route.
	ErrContraryRoute = errors.New("the route is not deployed as it is written")
)

// Unsupportedf is like [fmt.Errorf] for something that is valid but unsupported. The
// error matches [errors.ErrUnsupported].
func Unsupportedf(format string, args ...any) error {
	return unsupported{fmt.Errorf(format, args...)}
}

type unsupported struct{ error }

func (e unsupported) Unwrap() []error { return []error{e.error, errors.ErrUnsupported} }

// A Ref can be converted to an ingress.ObjectRef.
type Ref struct{ Group, Kind, Namespace, Name string }

// Missing is an error about an object that was not found.
type Missing struct {
	Ref Ref
	Err error
}

func (e *Missing) Error() string { return e.Err.Error() }
func (e *Missing) Unwrap() error { return e.Err }

// InGo is an error with a further remedy for a Go program, such as raising a limit. The author of a
// manifest cannot follow it, and is told only Err.
type InGo struct {
	Err    error
	Remedy string
}

func (e *InGo) Error() string { return e.Err.Error() + ", or " + e.Remedy }
func (e *InGo) Unwrap() error { return e.Err }

// ForManifest returns err without its remedy for a Go program, if it is an InGo.
func ForManifest(err error) error {
	if inGo, ok := err.(*InGo); ok {
		return inGo.Err
	}
	return err
}

// Partial is an error after which the rest still works, and so only worth a warning.
type Partial struct{ Err error }

func (e *Partial) Error() string { return e.Err.Error() }
func (e *Partial) Unwrap() error { return e.Err }

// IsPartial reports whether err has a Partial.
func IsPartial(err error) bool {
	_, ok := errors.AsType[*Partial](err)
	return ok
}

// Backend says why a backend does not resolve, apart from what then happens to its requests.
type Backend struct {
	Fault  string
	Advice string // may be empty
	Quoted string // the name or port that is at fault, as the manifest has it
	// Lacking is the Service, if that lacks the port.
	Lacking *Ref
}

func (e *Backend) Error() string { return e.Fault }

// Detail returns the message for an outcome such as "go to the main Ingress".
func (e *Backend) Detail(outcome string) string {
	if e.Advice == "" {
		return e.Fault + ": requests " + outcome
	}
	return e.Fault + ": requests " + outcome + "; " + e.Advice
}

// Answered returns the message for requests that get a status.
func (e *Backend) Answered(status int) string {
	return e.Detail(fmt.Sprint("are answered with ", status))
}

// ErrUnknownKey is the cause of a key that the schema of its object does not have.
var ErrUnknownKey = errors.New("the key is unknown")

// An UnreadGuard is the cause of an annotation that is meant to keep clients out, but that the rewriter of its
// object does not read. ingress.Translation.Validate closes the entries of that object.
type UnreadGuard struct {
	Key, Value string
	// IsMisspelled closes even the entries that have another guard. That of another controller is usually
	// a leftover beside its replacement.
	IsMisspelled bool
}

func (g *UnreadGuard) Error() string { return "the guard " + g.Key + " is not read" }
