package gateway

// This file helps to export an entry (a route with rewrite rules) as an HTTPRoute. The Gateway API can only
// replace the matched prefix, which consists of whole segments, or the whole path. So the entry's actions have
// to be reduced to one of those: apply takes each action, then finish and modifier give the result.
//
// The matched prefix, or the one path if Exact is set, is held as Text, and each action is applied to it. For
// the prefix /a, TrimPathPrefix("/a") leaves "" and AddPathPrefix("/b") makes "/b": ReplacePrefixMatch /b.
// A small difference gets a note, here that /a becomes /b and not /b/. Any other must make apply report false.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// The notes for an expression that is written as a prefix. Each says how the prefix differs.
const (
	noteNeedsSlash = "the prefix itself, without a final slash, matches too"
	noteOpenEnd    = "paths that continue the last segment of the prefix do not match"
	noteFold       = "matching is case-sensitive"
)

// A prefixForm is a regular expression that matches the same paths as a prefix of the API, or nearly. The
// Shape splits it into a literal Prefix, which is canonical here, and a Tail, as in /a and (/|$)(.*).
type prefixForm struct {
	regex.Shape
	keepsSlash bool   // the group Rest includes the slash after the prefix
	note       string // how its tail differs from a prefix, or empty
}

// parsePrefixForm reports whether expression is a prefixForm. Each case shows the expressions that it is for.
func parsePrefixForm(expression string) (f prefixForm, ok bool) {
	// Charts write /()(.*), so that "/" can share the target /$2 with other paths. Read it as (/)(.*).
	if head, found := strings.CutSuffix(strings.Replace(expression, "(?i)", "", 1), "/()(.*)"); found && (head == "" || head == "^") {
		expression = head + "(/)(.*)"
	}
	re, err := regex.ParsePath(expression)
	if err != nil {
		return f, false
	}
	f.Shape, ok = re.Shape()
	text, endsInSlash := strings.CutSuffix(f.Prefix, "/")
	switch {
	case text == "": // every path begins with the slash of /(.*) or /?(.*)
		f.Prefix = "/"
		return f, ok && (endsInSlash && f.Tail == regex.AnyTail || !endsInSlash && f.Tail == regex.OptionalSlashTail)
	case endsInSlash: // /a/(.*)
		ok, f.note = f.Tail == regex.AnyTail, noteNeedsSlash
	case f.Tail == regex.SubpathTail: // /a(/.*)?$; without the $ it would match /ab too
		ok, f.keepsSlash = f.End, true
	case f.Tail == regex.NoTail && f.End: // /a$ is a single path
		ok = false
	case f.Tail != regex.BoundaryTail && f.Tail != regex.SegmentTail: // /a, /a(.*) and /a/?(.*), unlike /a(/|$) and /a(/|$)(.*)
		f.keepsSlash, f.note = f.Tail == regex.AnyTail, noteOpenEnd
	}
	ok = ok && checkPath(f.Prefix) == nil
	f.Prefix = export.Canonical(text)
	return f, ok
}

// A path follows the paths of a match through the actions of a hook.
type path struct {
	export.Path
	root    bool           // the match is the prefix "/", so a slash always follows Text
	opaque  bool           // after ^/a(/.*)?$ to /$1, paths begin with a // that Text cannot show; only SetPath can follow
	notes   []string       // how the HTTPRoute differs from the entry
	pending []rewrite.Rule // still to be applied to an Exact path
}

func (p *path) differs(cond bool, note string) {
	if cond && note != "" && !slices.Contains(p.notes, note) {
		p.notes = append(slices.Clip(p.notes), note)
	}
}

// losesSlash notes, if cond holds, that the entry gives the prefix itself a final slash, which the API cannot.
func (p *path) losesSlash(cond bool) {
	p.differs(cond && !p.root && p.Text != "", "a request for the prefix itself becomes "+p.Text+" instead of "+p.Text+"/")
}

// apply follows one action, and reports whether the API can express the result.
func (p *path) apply(a rewrite.Action) bool {
	next, precise := p.After(a) // precise: the action does no more than to change Text
	switch op, args := a.Op(), a.Args(); {
	case op == rewrite.OpSetPath:
		*p = path{Path: next, notes: p.notes}
		return true
	case p.opaque, op == rewrite.OpRewriteURL: // even for one path, it can depend on the host
		return false
	case p.Exact: // there is only one path, so finish can simply run the action on it
		p.pending = append(p.pending, rewrite.Rule{Action: a})
		program, err := rewrite.Compile([]rewrite.Rule{{Action: a}}, nil)
		return err == nil && program.Touches(rewrite.AfterLocation) == rewrite.PathChanged
	case op == rewrite.OpTrimPathText:
		return p.replaceText("", args...)
	case op == rewrite.OpReplacePathText:
		return p.replaceText(args[1], args[0])
	case op == rewrite.OpRewritePath:
		return p.rewrite(args[0], args[1])
	}
	wasEmpty := p.Text == "" // then a request for just the prefix has become "/", and a new prefix keeps that slash
	p.Path = next
	p.losesSlash(wasEmpty)
	return precise
}

// finish runs the pending actions. They run as one program, because slashes are repaired only at its end.
func (p *path) finish() bool {
	if len(p.pending) == 0 {
		return true
	}
	u := rewrite.URL{Path: p.Text}
	program, err := rewrite.Compile(p.pending, nil)
	if err == nil {
		_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	}
	p.Text = u.Path
	return err == nil && !strings.Contains(u.Path, "//")
}

// replaceText follows an action that replaces the first matching one of prefixes by with. Unlike the API's,
// these prefixes may end inside a segment. It reports false if only some of the paths have a prefix.
func (p *path) replaceText(with string, prefixes ...string) bool {
	with = export.Canonical(with)
	for _, prefix := range prefixes {
		prefix = export.Canonical(prefix)
		switch afterPrefix, found := strings.CutPrefix(p.Text, prefix); {
		case found && (afterPrefix == "" || afterPrefix[0] == '/'):
			p.Text = strings.TrimSuffix(with, "/") + afterPrefix
			p.losesSlash(afterPrefix == "" && p.Text != with)
			return true
		case found:
			p.Text = with + afterPrefix
			return true
		case strings.HasPrefix(prefix, p.Text): // only some of the paths have it
			return false
		}
	}
	return true
}

// rewrite follows a RewritePath whose expression is a prefixForm, and whose template is constant or ends with
// the capture of the rest of the path. Exactly one of the template and the capture must supply the slash
// between them, except in a template such as /$1, where the end of the hook drops a second slash:
//
//	^/a(/|$)(.*)    /b/$2 replaces the prefix by /b    /b$2 fails: it makes /bx of /a/x
//	^/a(/.*)?$      /b$1 replaces the prefix by /b     /b/$1 fails: it makes /b//x of /a/x
func (p *path) rewrite(expression, template string) bool {
	f, ok := parsePrefixForm(expression)
	if !ok || !f.Anchored || !export.Prefix(f.Prefix).Contains(p.Path) || strings.Contains(template, "?") {
		return false
	}
	// afterPrefix is empty unless the expression's prefix is shorter than p.Text.
	afterPrefix := p.Text[len(export.Prefix(f.Prefix).Text):]
	with, group, captures := strings.Cut(template, "$") // /b/$2 gives /b/ and 2
	number := strconv.Itoa(f.Rest)                      // of the group that captures the rest of the path
	switch endsInSlash := strings.HasSuffix(with, "/"); {
	case !captures: // a constant replaces the whole path
		p.Path = export.Path{Text: export.Canonical(template), Exact: true}
	case f.Rest == 0 || group != number && group != "{"+number+"}" || endsInSlash == f.keepsSlash && with != "/":
		// No group has the rest of the path, the template does not end with it, or the slash is missing or doubled.
		return false
	default:
		// "/$1" can double the leading slash, which later actions would see.
		p.Text, p.opaque = export.Prefix(with).Text+afterPrefix, endsInSlash && f.keepsSlash
		p.losesSlash(!f.keepsSlash && afterPrefix == "" && f.note != noteNeedsSlash)
	}
	p.differs(f.Tail != regex.NoTail && afterPrefix == "", f.note) // how the expression differs from a prefix
	p.differs(f.Fold, noteFold)
	return true
}

// modifier returns the PathModifier that turns the matched paths into p.
func (p *path) modifier(matched export.Path) PathModifier {
	switch {
	case p.Path == matched:
		return PathModifier{}
	case p.Exact:
		return PathModifier{replaceFullPath, p.Text}
	}
	return PathModifier{replacePrefixMatch, cmp.Or(p.Text, "/")}
}
