package rewriteyaml

// Checking a value whose type has the method UnmarshalYAML(func(any) error). Only the method knows what it
// decodes, so it is called on a zero value, with a function that checks before it decodes.

import (
	"errors"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/yamlread"
)

// A trial is one such call.
type trial struct {
	c    *checker
	node *yaml.Node // as the attempts that have succeeded leave it
	at   place

	attempts  int       // that have been checked
	failures  []failure // since the last success
	readsOurs bool      // the method is one of this module's, or has called one

	lacksEncoderKey bool // see yamlread.Outline
}

// A failure is an attempt that has returned an error, with the faults that explain it.
type failure struct {
	err    error
	faults []fault
}

func (f failure) hasUnknownKey() bool { return slices.ContainsFunc(f.faults, isUnknownKey) }

func (c *checker) method(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	start := len(c.faults)
	cleaned := c.untyped(n, stringType)
	if len(c.faults) > start {
		n = cleaned // package yaml would report each pair of equal keys
	}
	start = len(c.faults)
	tr := trial{c: c, node: n, at: at}
	err := withoutPanic(func() error { return reflect.New(t).Interface().(funcUnmarshaler).UnmarshalYAML(tr.attempt) })
	if tr.attempts == 0 { // it needs the caller's defaults
		c.needsKnownFields = true
	}
	_, isOurError := errors.AsType[*yamlread.Error](err) // as in a struct that embeds one of our types
	switch cause := tr.causeOf(err); {
	case err == nil:
		tr.forgetFailures()
	case len(cause) > 0:
		c.faults = append(c.faults, cause...)
	case isOurs(t), isOurError:
		c.faults = append(c.faults[:start], fault{line: n.Line, column: n.Column, err: err})
	default: // the error may be due to the zero value, so the final decoding decides
		c.calls = append(c.calls, call{tr.node, t})
		c.hasStoppedMethod = true
	}
	return tr.node
}

// causeOf returns the faults that have made the method return err, if it has any. An unknown key comes first,
// because Node.Decode would not notice it.
func (tr *trial) causeOf(err error) []fault {
	var passedOn []fault
	for _, f := range slices.Backward(tr.failures) {
		if f.hasUnknownKey() {
			return f.faults
		}
		if errors.Is(err, f.err) {
			passedOn = f.faults
		}
	}
	return passedOn
}

// attempt is the function that the method gets. A method may try several types, so the faults of an attempt
// that fails are held back until it is known what the method makes of that.
func (tr *trial) attempt(target any) error {
	if target == nil || tr.lacksEncoderKey && isOurStruct(reflect.TypeOf(target)) {
		return errors.ErrUnsupported
	}
	c, start := tr.c, len(tr.c.faults)
	checked := tr.check(target)
	tr.attempts++
	found := c.takeFaults(start)
	if tr.readsOurs { // they judge their own keys, and would take a failure for a sign of another format
		sharesKeys := !isOurStruct(reflect.TypeOf(target)) && slices.ContainsFunc(found, isUnknownKey)
		c.hasSharedKeys = c.hasSharedKeys || sharesKeys
		found = slices.DeleteFunc(found, isUnknownKey)
	}
	err := decode(checked, target)
	if err == nil && slices.ContainsFunc(found, isUnknownKey) {
		err = asTypeError(found)
	}
	if err != nil {
		tr.failures = append(tr.failures, failure{err, found})
		return err
	}
	tr.forgetFailures()
	tr.node, c.faults = checked, append(c.faults, found...)
	return nil
}

// forgetFailures is for a method that has got over them. If one was due to an unknown key, the method would take
// another course under Node.Decode.
func (tr *trial) forgetFailures() {
	if slices.ContainsFunc(tr.failures, failure.hasUnknownKey) {
		tr.c.needsKnownFields = true
	}
	tr.failures = nil
}

func (tr *trial) check(target any) *yaml.Node {
	at := tr.at
	if ours, ok := target.(*yamlread.Node); ok {
		tr.readsOurs = true
		checked := tr.c.ourValue(tr.node, ours.Outline(), at)
		tr.lacksEncoderKey = lacksEncoderKey(checked, ours.Outline())
		return checked
	}
	at.keepsCase = true
	return tr.c.value(tr.node, reflect.TypeOf(target), at)
}

// asTypeError returns faults as a Decoder with KnownFields would.
func asTypeError(faults []fault) error {
	e := new(yaml.TypeError)
	for _, f := range faults {
		e.Errors = append(e.Errors, f.err.Error())
	}
	return e
}
