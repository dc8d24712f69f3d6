package rewrite

// Finding the rules that cannot be reverse-mapped.

import "errors"

// Invertible returns nil if [NewInverse] can reverse-map Location and Set-Cookie
// for every rule of p. Otherwise it returns a [RuleErrors] that lists the
// irreversible rules: SetPath, TrimPathText, ReplacePathText, regular
// expressions that are not segment prefix rewrites, and templates whose
// result lacks a parameter. After such a rule, response paths are mapped only by
// an explicit [Mapping]. Query rules are irrelevant, and a nil or zero Program
// is invertible.
func (p *Program) Invertible() error {
	if p == nil {
		return nil
	}
	var errs RuleErrors
	for i := range p.hooks {
		for _, s := range p.hooks[i].steps {
			if s.sub != nil && s.sub.to != nil {
				continue
			}
			var why string
			switch s.op {
			case OpSetPath:
				why = "the path of the request is lost"
			case OpTrimPathText, OpReplacePathText:
				why = "a text prefix may end within a segment; use TrimPathPrefix or ReplacePathPrefix"
			case OpRewritePath, OpReplacePathRegex:
				why = "the regular expression is not a segment prefix rewrite"
			case OpRewritePathTemplate:
				why = "the new path does not keep every parameter"
			case OpRewriteURL:
				why = "the new URL does not keep every parameter of the path and query"
			default:
				continue
			}
			errs = append(errs, s.ruleError(errors.New("has no inverse: "+why)))
		}
	}
	return errs.err()
}
