package rewrite

// Finding the rules that cannot be mapped back.

import (
	"cmp"
	"errors"
	"slices"
)

// Invertible returns nil if an [Inverse] can undo every rule of p, as it can for a nil or zero
// Program. Otherwise it returns a [RuleErrors] with the rules that are not undone for every request.
// A path of the response can only pass those, as [NewInverse] describes, unless you write an explicit [Mapping]:
//
//   - SetPath.
//   - TrimPathText and ReplacePathText, which are undone only for the requests in which they
//     replace whole segments. TrimPathText("/api") is undone for /api/x, but not for /apix.
//   - A regular expression, unless it only removes, replaces or adds a literal prefix of whole
//     segments. ^/old/(.*) does, but the prefix of ^/old(.*) can end inside a segment, and
//     /old/(.*) can match further in.
//   - A template whose result lacks a parameter. For RewritePathTemplate, only the path counts.
//   - A RewriteURL that reads a query value which earlier actions replace.
//   - LowerPath after a rule that inserts upper-case letters.
func (p *Program) Invertible() error {
	if p == nil {
		return nil
	}
	var errs RuleErrors
	insertedUpper := false
	for i := range p.hooks {
		for _, s := range p.hooks[i].steps {
			insertedUpper = insertedUpper || s.insertsUpperCase()
			if why := s.whyIrreversible(insertedUpper); why != "" {
				errs = append(errs, s.ruleError(errors.New("has no inverse: "+why)))
			}
		}
	}
	return errs.err()
}

// whyIrreversible returns "" for a step that is reversible. insertedUpper says that an earlier one
// inserts upper-case letters.
func (s *step) whyIrreversible(insertedUpper bool) string {
	switch {
	case s.op == OpLowerPath && insertedUpper:
		return "an earlier rule inserts upper-case letters; write them in lower case"
	case s.op.has(reversible), s.sub != nil && s.sub.to != nil:
		return ""
	}
	return cmp.Or(opInfo[s.op].loss, "a part of the request's URL is lost")
}

// insertsUpperCase reports whether s puts an upper-case letter of its own into the path.
func (s *step) insertsUpperCase() bool {
	hasUpper := func(part templatePart) bool { return hasUpperCase(part.Text) }
	if s.sub != nil {
		return slices.ContainsFunc(s.sub.template.path, hasUpper)
	}
	return s.op.has(insertsText) && hasUpperCase(s.args[0])
}

// markWrittenNames makes a RewriteURL irreversible if its source has a name that earlier
// actions may remove and then write, because a client could not choose that value.
func (p *Program) markWrittenNames() {
	removed, written, removesOthers := map[string]bool{}, map[string]bool{}, false
	isReplaced := func(pair pairPattern) bool {
		return pair.required && written[pair.name] && (removed[pair.name] || removesOthers)
	}
	for i := range p.hooks {
		for _, s := range p.hooks[i].steps {
			switch args := s.action.args; s.op {
			case OpAddQuery, OpDefaultQuery:
				written[args[0]] = true
			case OpSetQuery:
				removed[args[0]], written[args[0]] = true, true
			case OpRenameQuery:
				removed[args[0]], written[args[1]] = true, true
			case OpDeleteQuery:
				for _, name := range args {
					removed[name] = true
				}
			case OpKeepQuery, OpDropQuery, OpDeleteQueryPrefix:
				removesOthers = true
			case OpRewriteURL:
				if slices.ContainsFunc(s.sub.url.pairs, isReplaced) {
					s.sub.to = nil
				}
			}
		}
	}
}
