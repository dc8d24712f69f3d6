package rewriteyaml

// Checking a value whose type has the method UnmarshalYAML(func(any) error).
//
// To check a node, the checker needs a Go type, but only the method knows into which types it decodes. So
// checker.method, the entry point, runs a "trial": it calls the method on a zero value, and passes its own function,
// trial.attempt. That checks the node against each target, and fails on an unknown key as a strict Decoder does.
// Take a method that tries struct{ Folder string } and then struct{ URL string }:
//
//	{url: a}  attempt 1 fails on the unknown key, and attempt 2 succeeds, so nothing is reported
//	{ulr: a}  both attempts fail, and so does the method, so the unknown key is reported
//
// The faults (mistakes in the file) of a failed attempt are thus held back until the method returns. The trial's
// value is thrown away. The "final decoding" later calls the method on the real value, with the caller's defaults.

import (
	"errors"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/yamlread"
)

// A trial is the state of one call of the method on a zero value.
type trial struct {
	c    *checker
	node *yaml.Node // the value, as rewritten by the checks of the successful attempts
	at   place

	attempts int       // how many have checked the node
	failures []failure // since the last success

	hasOtherReader bool // the method has also decoded into a type of the caller's

	// These two serve only the special cases in attempt. "Our" methods and types are those of this module.
	hasRunOurMethod bool // the method is ours, or has called one of ours
	isHandWritten   bool // by the outline of our method, the node cannot be the output of yaml.Marshal
}

// A failure is an attempt that has returned an error, with the faults that explain it.
type failure struct {
	err    error
	faults []fault
}

func (f failure) hasUnknownKey() bool { return slices.ContainsFunc(f.faults, isUnknownKey) }

// method checks n by a trial of the UnmarshalYAML of t.
func (c *checker) method(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	start := len(c.faults)
	cleaned := c.untyped(n, stringType) // reports repeated keys
	if len(c.faults) > start {
		n = cleaned // without the repeated keys, which package yaml would report again
	}
	start = len(c.faults) // from here on, the faults are those of the trial
	tr := trial{c: c, node: n, at: at}
	err := withoutPanic(func() error { return reflect.New(t).Interface().(funcUnmarshaler).UnmarshalYAML(tr.attempt) })
	if tr.attempts == 0 { // nothing was checked, as when the method's target comes from the caller's defaults
		c.needsKnownFields = true
		c.keepWhole(n)
	}
	ours, isOurError := errors.AsType[*yamlread.Error](err) // t may have our method by embedding one of our types
	if isOurError && ours.Named != "" && isOurs(t) {
		ours.Line = lineAt(tr.node, ours.Named)
	}
	switch cause := tr.faultsBehind(err); {
	case err == nil: // as for {url: a}
		tr.forgetFailures()
		if tr.hasRunOurMethod && !tr.hasOtherReader {
			c.checkEmbedderKeys(n, t)
		}
	case len(cause) > 0: // as for {ulr: a}
		c.faults = append(c.faults, cause...)
	case isOurs(t), isOurError: // our methods need no defaults, so the error is final
		c.faults = append(c.faults[:start], fault{line: n.Line, column: n.Column, err: err})
	default: // the error may be due to the zero value, so the final decoding decides
		c.calls = append(c.calls, call{tr.node, t}) // to find the line if that fails too
		c.hasFailedTrial = true
		c.keepWhole(n)
	}
	return tr.node
}

// faultsBehind returns the faults that explain the method's error err, or nil. It prefers an attempt that has met
// an unknown key, which the final decoding may not notice. Otherwise it takes the attempt whose error err wraps.
func (tr *trial) faultsBehind(err error) []fault {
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

// attempt is the function that the method gets in place of that of package yaml. It checks the node against the
// type of target, decodes it, and fails on an unknown key. The example needs neither of the two special cases.
func (tr *trial) attempt(target any) error {
	// Special case 1: an ingress.Entry has two spellings: send_prefix by hand, and sendprefix as yaml.Marshal writes
	// it. For the second, our method tries again with a plain struct. In a node written by hand, sendprefix is a
	// mistake, so that attempt has to fail. A nil target fails too, because it has no type to check.
	if target == nil || tr.isHandWritten && isOurStruct(reflect.TypeOf(target)) {
		return errors.ErrUnsupported
	}
	c, start := tr.c, len(tr.c.faults)
	checked := tr.check(target)
	tr.attempts++
	found := c.takeFaults(start) // held back for now
	// Special case 2: our methods find unknown keys themselves, so those do not fail the attempt. The same goes for
	// a caller's method that passes its function to one of ours, and then decodes fields of its own. Each of the
	// two readers meets the other's keys, so hasSharedKeys notes that they share the mapping.
	if tr.hasRunOurMethod {
		sharesKeys := !isOurStruct(reflect.TypeOf(target)) && slices.ContainsFunc(found, isUnknownKey)
		c.hasSharedKeys = c.hasSharedKeys || sharesKeys
		found = slices.DeleteFunc(found, isUnknownKey)
	}
	// Fill the target, since the method may look at it. Only a successful attempt reports its faults at once.
	err := decode(c.inParts(checked), target)
	if err == nil && slices.ContainsFunc(found, isUnknownKey) {
		err = asTypeError(found) // decode ignores unknown keys
	}
	if err != nil {
		tr.failures = append(tr.failures, failure{err, found})
		return err
	}
	tr.forgetFailures()
	tr.node, c.faults = checked, append(c.faults, found...)
	return nil
}

// forgetFailures drops the failed attempts once a later attempt or the method has succeeded. If an unknown key
// caused one of them, the final decoding has to refuse that key too. Otherwise it would read {url: a}, in the
// example at the top, as a struct{ Folder string } with an empty Folder.
func (tr *trial) forgetFailures() {
	if slices.ContainsFunc(tr.failures, failure.hasUnknownKey) {
		tr.c.needsKnownFields = true
	}
	tr.failures = nil
}

// check checks the node for one target. Our methods begin by decoding into a yamlread.Node, whose type fits any
// value. So the node is checked against the method's "outline" instead, which lists its keys (outline.go).
func (tr *trial) check(target any) *yaml.Node {
	at := tr.at
	if ours, ok := target.(*yamlread.Node); ok {
		tr.hasRunOurMethod = true
		checked := tr.c.outlinedValue(tr.node, ours.Outline(), at)
		tr.isHandWritten = isHandWritten(checked, ours.Outline())
		return checked
	}
	at.inMethod = true
	tr.hasOtherReader = tr.hasOtherReader || !isOurStruct(reflect.TypeOf(target))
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
