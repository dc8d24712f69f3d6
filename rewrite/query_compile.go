package rewrite

// Fusing a chain of query actions into one pass over the query.
//
// The effect of any chain is a fate (keep, drop or rename) for each name that it
// mentions, one fate for all other names, and a list of pairs to append. A pair
// is one name=value parameter. A template with a query part adds pairs that are
// not known at compile time, so it ends the chain. So do DefaultQuery, whose pair
// depends on the request, and a rule that can end the hook.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A queryStage is a fused chain of query actions.
type queryStage struct {
	pass      queryPass
	defaults  []defaultPair // from the DefaultQuery actions at the end of the chain
	firstStep int           // the index of its first action
}

// A defaultPair is appended if its name is absent.
type defaultPair struct {
	name string // unescaped
	pair string // "&name=value"
}

// compileQuery returns the stages of a hook, or nil if it has no query action.
func compileQuery(steps []step) (stages []queryStage) {
	var chain []*step
	var stage *queryStage // the one that is being filled, or nil
	finish := func() {
		if stage != nil {
			stage.pass = fuseQuery(chain)
			stages, stage, chain = append(stages, *stage), nil, nil
		}
	}
	for i := range steps {
		s := &steps[i]
		if s.touches() != QueryChanged {
			if s.last || s.touches()&QueryChanged != 0 {
				finish()
			}
			continue
		}
		if stage != nil && stage.defaults != nil && s.op != OpDefaultQuery {
			finish()
		}
		if stage == nil {
			stage = &queryStage{firstStep: i}
		}
		if s.op != OpDefaultQuery {
			chain = append(chain, s)
		} else if !slices.ContainsFunc(stage.defaults, func(d defaultPair) bool { return d.name == s.match[0] }) {
			stage.defaults = append(stage.defaults, defaultPair{s.match[0], "&" + s.args[0] + "=" + s.args[1]})
		}
	}
	finish()
	return stages
}

// A fate says what happens to a pair. A positive fate renames it to
// queryPass.newNames[fate-1].
type fate int32

const (
	keep fate = 0
	drop fate = -1
)

// fuseQuery folds a chain of query actions into one pass, in time linear in the
// names that it mentions.
func fuseQuery(chain []*step) queryPass {
	f := queryFuser{pass: queryPass{rawDrops: map[string]bool{}}, groups: map[string]*nameGroup{}}
	index := map[string]bool{}
	for _, s := range chain {
		if s.op == OpAddQuery || s.op == OpDeleteQueryPrefix {
			continue
		}
		for _, name := range s.match {
			if !index[name] {
				index[name] = true
				f.group(name).members = append(f.group(name).members, member{index: len(f.pass.names)})
				f.pass.names = append(f.pass.names, name)
			}
		}
	}
	f.pass.fates = make([]fate, len(f.pass.names))
	for _, s := range chain {
		f.step(s)
	}
	f.finish()
	return f.pass
}

// A queryFuser runs a chain of query actions at compile time. It groups pairs by
// their current name, so that renaming any number of them takes constant time.
type queryFuser struct {
	pass     queryPass
	groups   map[string]*nameGroup // by current name
	added    []addedPair
	prefixes []string // of DeleteQueryPrefix
}

// A nameGroup is the set of pairs that currently have the same name.
type nameGroup struct {
	members []member     // the pairs that had this name from the start
	merged  []*nameGroup // the groups that were renamed to it
}

// A member stands for the request's pairs with one name, or for one added pair.
type member struct {
	index int // into queryFuser.added if added is set, else into queryPass.names
	added bool
}

// An addedPair comes from AddQuery or SetQuery. Later actions can rename or drop
// it.
type addedPair struct {
	name, value string // escaped
	dropped     bool
}

// group returns the group of a name.
func (f *queryFuser) group(name string) *nameGroup {
	g := f.groups[name]
	if g == nil {
		g = new(nameGroup)
		f.groups[name] = g
	}
	return g
}

// step runs one action.
func (f *queryFuser) step(s *step) {
	switch s.op {
	case OpDeleteQuery, OpSetQuery:
		for _, name := range s.match {
			f.drop(name)
			if !escape.HasValidEscapes(name) {
				f.pass.rawDrops[name] = true
			}
		}
	case OpDeleteQueryPrefix:
		// A name that the chain does not mention never changes, so it can be compared at run time.
		f.prefixes = append(f.prefixes, s.match...)
		set := newKeySet(nil, s.match, nil)
		for name := range f.groups {
			if set.hasPrefix(escapeQuery(name)) {
				f.drop(name)
			}
		}
	case OpKeepQuery, OpDropQuery:
		kept := make(map[string]bool, len(s.match))
		for _, name := range s.match {
			kept[name] = true
		}
		for name := range f.groups {
			if !kept[name] {
				f.drop(name)
			}
		}
		f.pass.others = drop
	case OpRenameQuery:
		if from := f.groups[s.match[0]]; from != nil {
			delete(f.groups, s.match[0])
			to := f.group(s.match[1])
			to.merged = append(to.merged, from)
		}
	}
	if s.op == OpAddQuery || s.op == OpSetQuery {
		g := f.group(s.match[0])
		g.members = append(g.members, member{index: len(f.added), added: true})
		f.added = append(f.added, addedPair{name: s.args[0], value: s.args[1]})
	}
}

// drop drops the pairs that currently have the given name.
func (f *queryFuser) drop(name string) {
	if g := f.groups[name]; g != nil {
		delete(f.groups, name)
		f.assign(g, drop, "", true)
	}
}

// assign sets the fate of the pairs that were renamed into g and, if all is set,
// of g's own members. text is the escaped new name.
func (f *queryFuser) assign(g *nameGroup, fate fate, text string, all bool) {
	open := slices.Clone(g.merged)
	if all {
		open = append(open[:0], g)
	}
	for len(open) > 0 {
		g := open[len(open)-1]
		open = append(open[:len(open)-1], g.merged...)
		for _, m := range g.members {
			switch {
			case !m.added:
				f.pass.fates[m.index] = fate
			case fate == drop:
				f.added[m.index].dropped = true
			default:
				f.added[m.index].name = text
			}
		}
	}
}

// finish completes f.pass after the last action.
func (f *queryFuser) finish() {
	p := &f.pass
	names := slices.Sorted(maps.Keys(f.groups))
	for _, name := range names {
		if g := f.groups[name]; len(g.merged) > 0 {
			text := escapeQuery(name)
			p.newNames = append(p.newNames, "&"+text)
			f.assign(g, fate(len(p.newNames)), text, false)
		}
	}
	var b strings.Builder
	for _, a := range f.added {
		if !a.dropped {
			b.WriteString("&" + a.name + "=" + a.value)
		}
	}
	p.added = b.String()
	p.appendOnly = p.others == keep && len(p.rawDrops)+len(f.prefixes) == 0
	for _, f := range p.fates {
		p.appendOnly = p.appendOnly && f == keep
	}
	p.keys = newKeySet(p.names, f.prefixes, p.rawDrops)
	for i, name := range p.names {
		if len(p.names) <= fewNames && spellsItself(name) {
			p.direct = append(p.direct, directName{name, p.fates[i]})
		}
	}
	for _, prefix := range p.keys.prefixes {
		hasOwnFate := func(name string) bool { return strings.HasPrefix(name, prefix) }
		if len(p.keys.prefixes) <= fewPrefixes && spellsItself(prefix) && !slices.ContainsFunc(p.names, hasOwnFate) {
			p.dropping = append(p.dropping, prefix)
		}
	}
}

// spellsItself reports whether the bytes of name, taken as a key, decode to name.
func spellsItself(name string) bool { return !strings.ContainsAny(name, "%+&=") }

// String returns the pass in one line.
func (q *queryStage) String() string {
	var b strings.Builder
	p := &q.pass
	for i, name := range p.names {
		switch f := p.fates[i]; f {
		case keep:
			fmt.Fprintf(&b, "keep %q, ", name)
		case drop:
			fmt.Fprintf(&b, "drop %q, ", name)
		default:
			fmt.Fprintf(&b, "rename %q %q, ", name, p.newNames[f-1][1:])
		}
	}
	for _, prefix := range p.keys.prefixes {
		fmt.Fprintf(&b, "drop others that begin with %q, ", prefix)
	}
	if p.others == keep {
		b.WriteString("keep others")
	} else {
		b.WriteString("drop others")
	}
	if p.added != "" {
		fmt.Fprintf(&b, ", add %q", p.added[1:])
	}
	for _, d := range q.defaults {
		fmt.Fprintf(&b, ", default %q", d.pair[1:])
	}
	return b.String()
}
