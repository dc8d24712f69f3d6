package annotation

// This file has Parse, its options and its result.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
)

// DefaultPrefix is the default prefix of annotation keys.
const DefaultPrefix = "bfe.ingress.kubernetes.io/rewrite-url."

// Options configures Parse. A nil or zero Options uses the defaults.
type Options struct {
	// Prefix selects the annotations to read. It includes the final "." or "/"
	// before the name. The default is DefaultPrefix.
	Prefix string `json:",case:ignore"`
	// TableOrder turns an ambiguous order of actions from an error into a warning.
	// The actions then run in the order of the table in the package documentation.
	TableOrder bool `json:",case:ignore"`
	// Rewrite is used to validate the rules and later by Plan.Compile, so it must
	// not change in between. It may be nil, but host-from-path-prefix is an error
	// unless Rewrite.AllowedHosts or Rewrite.AllowAnyHost is set.
	Rewrite *rewrite.Options `json:",case:ignore"`
}

func (o *Options) prefix() string {
	if o == nil || o.Prefix == "" {
		return DefaultPrefix
	}
	return o.Prefix
}

func (o *Options) rewrite() *rewrite.Options {
	if o == nil {
		return nil
	}
	return o.Rewrite
}

// A Plan holds the rules parsed from annotations. A nil or zero Plan has no
// rules.
type Plan struct {
	// Rules are in execution order: by hook, order, the table in the package
	// documentation, and position in the value. Each Origin points to the rule's
	// parameter.
	//
	// The rules keep the orders that the annotations gave them, so a rule that you
	// append with Order 0 runs before those with a higher one. To run yours last,
	// first set Order to 0 in each of these, which keeps their sequence. It is then
	// last only within its hook, because the rules of a later hook still follow it.
	Rules []rewrite.Rule
	// Warnings are sorted like errors, and occur only with Options.TableOrder.
	Warnings ErrorList

	opts *rewrite.Options
}

// Compile compiles the rules with the Options.Rewrite given to Parse. It never
// fails for an unmodified Plan from Parse.
func (p *Plan) Compile() (*rewrite.Program, error) {
	if p == nil {
		return rewrite.Compile(nil, nil)
	}
	return rewrite.Compile(p.Rules, p.opts)
}

// String lists each rule's hook, order, action and origin, for debugging.
func (p *Plan) String() string {
	if p == nil {
		return ""
	}
	var b strings.Builder
	for _, r := range p.Rules {
		fmt.Fprintf(&b, "%-14v %d %v", r.Hook, r.Order, r.Action)
		if r.Origin != (rewrite.Origin{}) {
			b.WriteString(" from ")
			writeOrigin(&b, r.Origin)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// Limits on the input. maxTotal is the limit of Kubernetes, and is counted in
// the same way: over the keys and values of all annotations.
const (
	maxValue   = 64 << 10
	maxTotal   = 256 << 10
	maxActions = 64  // per hook
	maxErrors  = 256 // per ErrorList
)

// Parse reads the annotations under opts.Prefix. If there are none, the Plan is
// empty. The map is not retained, but the results share memory with its
// strings.
//
// On failure it returns nil and an [ErrorList] of up to 256 errors. On success
// the rules are guaranteed to compile with opts.Rewrite. Parse takes linear
// time and is safe for concurrent use.
func Parse(annotations map[string]string, opts *Options) (*Plan, error) {
	p := parser{opts: opts, prefix: opts.prefix()}
	size := 0
	for key, value := range annotations {
		size += len(key) + len(value)
		if name, ok := strings.CutPrefix(key, p.prefix); ok {
			if row := keywordIndex(name); row >= 0 {
				p.found[row] = annotation{key, value}
			} else {
				p.unknown = append(p.unknown, annotation{key, value})
			}
		} else if hasMistypedPrefix(key, p.prefix) {
			p.unknown = append(p.unknown, annotation{key, value})
		}
	}
	if size > maxTotal {
		p.addError(&Error{Index: -1, Offset: -1, Code: CodeLimit, Detail: fmt.Sprintf("%d bytes of annotations: at most %d, so remove some", size, maxTotal)})
		return nil, p.errs
	}

	for row := range keywords {
		if a := p.found[row]; a.key != "" && !p.tooManyErrors() {
			p.readValue(a, &keywords[row])
		}
	}
	p.checkUnknownKeys()
	p.checkConflicts()
	p.sortDrafts()
	warnings := p.checkTies()
	p.checkActionLimit()
	p.validateActions()
	p.checkProgramSize()
	if len(p.errs) > 0 {
		p.errs.sort()
		return nil, p.errs
	}

	plan := &Plan{Warnings: warnings, opts: opts.rewrite()}
	if len(p.drafts) > 0 {
		plan.Rules = make([]rewrite.Rule, len(p.drafts))
	}
	for i := range p.drafts {
		plan.Rules[i] = p.drafts[i].rule
	}
	return plan, nil
}

// An annotation is one entry of the map given to Parse.
type annotation struct{ key, value string }

// A parser collects the rules and the errors of one call to Parse.
//
// Its read methods record errors and continue where they can. Their last result
// is false if the rest of the JSON text cannot be read, as after a syntax
// error. Some also return valid, which reports whether the value is usable. An
// argument named want describes the expected value for an error message.
type parser struct {
	opts    *Options
	prefix  string
	found   [len(keywords)]annotation // indexed like keywords
	unknown []annotation              // keys that have the prefix but are not recognized

	drafts []draft
	errs   ErrorList

	// The state of the annotation being read.
	annotation
	keyword    *keyword
	index      int // index of the current item, or -1
	firstDraft int // index in drafts of the current item's first rule
	hooks      hookItems
}

// A draft is a parsed rule, with the details needed to validate it and to
// compare it with other rules.
type draft struct {
	rule      rewrite.Rule
	keyword   *keyword
	args      []string       // the arguments of the action
	argSet    *nameSet       // args as a set, built on first use
	param     jsonread.Value // the JSON source of the argument, if it is a single string
	unordered bool           // an error in the item left its hook and order unknown
}

// fail records an error at an offset in the current annotation's value.
func (p *parser) fail(offset int, code Code, detail string) {
	p.addError(&Error{Key: p.key, Index: p.index, Offset: offset, Code: code, Detail: detail})
}

// addError records e. The last error that fits in the list is replaced by one
// that says that there are too many.
func (p *parser) addError(e *Error) {
	if p.tooManyErrors() {
		return
	}
	if len(p.errs) == maxErrors-1 {
		e = &Error{Index: -1, Offset: -1, Code: CodeLimit, Detail: "too many errors to list: fix the others first"}
	}
	p.errs = append(p.errs, e)
}

// tooManyErrors reports whether the error list is full, so that parsing can
// stop.
func (p *parser) tooManyErrors() bool { return len(p.errs) == maxErrors }

// checkUnknownKeys records an error for each unknown key. If the key looks like
// a misspelling, its value is checked too, except for params, so that the user
// can fix the key and the value at once.
func (p *parser) checkUnknownKeys() {
	slices.SortFunc(p.unknown, func(a, b annotation) int { return cmp.Compare(a.key, b.key) })
	for _, a := range p.unknown {
		if p.tooManyErrors() {
			return
		}
		name := a.key[len(p.prefix):]
		p.addError(&Error{Key: a.key, Index: -1, Offset: -1, Code: CodeUnknownKey, Detail: adviseKey(p.prefix, a.key)})
		if resemblesKeyword(name) {
			p.readValue(a, &unknownKeyword)
		}
	}
}

func (p *parser) sortDrafts() {
	slices.SortStableFunc(p.drafts, func(a, b draft) int {
		return compareRunOrder(a.rule, b.rule)
	})
}

// compareRunOrder orders rules by hook, and then by their Order.
func compareRunOrder(a, b rewrite.Rule) int {
	return cmp.Or(cmp.Compare(hookIndex(a.Hook), hookIndex(b.Hook)), cmp.Compare(a.Order, b.Order))
}

// hookIndex returns the position of h in the order in which the hooks run.
func hookIndex(h rewrite.Hook) int {
	hooks := rewrite.Hooks()
	return slices.Index(hooks[:], h)
}
