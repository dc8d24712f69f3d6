package ingress

// What happens to entries that cannot be served.

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// Validate changes t so that Build accepts all of its entries, and adds a problem
// for each change. An entry with an invalid pattern or condition is left out. One
// with any other fault is replaced by one that answers 500, so that no broader
// route gets its requests. Equal Sources are made distinct. An entry from a file is opened
// if its guards have got their enforcers.
//
// It also closes the entries of an object for which a dialect has reported a misspelled guard, and those
// without any guard if the object has that of another controller.
//
// Dispatch does this for the entries of all rewriters; call it for entries from
// elsewhere. It compiles nothing, so errors keep their position in the source and a
// reload compiles only once, in Build. c may be nil.
func (t *Translation) Validate(c *Cluster) {
	t.closeUnreadGuards()
	dry := compiler{opts: c.rewrite(), dry: true}
	seen := make(map[Source]int, len(t.Entries))
	kept := make([]*Entry, 0, len(t.Entries))
	for i := range t.Entries {
		e := &t.Entries[i]
		*e = *e.completed()
		if faults, ok := errors.AsType[route.RouteErrors](route.Validate(e.Pattern, e.When, c.table())); ok {
			for _, fault := range faults {
				t.Problems = append(t.Problems, badRoute(e, fault).naming(e, i))
			}
			continue
		}
		if _, err := dry.entry(e); err != nil {
			t.Problems = append(t.Problems, badEntry(e, err).naming(e, i))
			e.Close(CodeBadEntry)
		}
		if n := seen[e.Source]; n > 0 {
			t.Problems = append(t.Problems, Problem{
				Severity: Warning, Code: CodeRewriter, Source: e.Source, Detail: "the rewriter made two entries of one Source: set Part",
			}.naming(e, i))
			from := e.Source
			for ; seen[e.Source] > 0; n++ {
				e.Source.Part = from.Part + "#" + strconv.Itoa(n+1)
			}
			seen[from] = n
		}
		seen[e.Source]++
		t.Entries[len(kept)] = *e
		kept = append(kept, &t.Entries[len(kept)])
	}
	t.Entries = t.Entries[:len(kept)]
	explainLeftOut(t.Problems, kept, c)
}

func badEntry(e *Entry, err error) Problem {
	faults := strings.ReplaceAll(err.Error(), "\n", "; ") // errors.Join gives each a line
	p := Problem{Code: CodeBadEntry, Source: e.Source, Detail: faults + "; the path answers 500", Err: err, Status: 500, Nature: natureOf(err)}
	if rule, ok := errors.AsType[*rewrite.RuleError](err); ok {
		p.Origin = rule.Origin
	}
	if errors.Is(err, rewrite.ErrNoAllowedHosts) {
		p.Remedy, p.Nature = Suggest(OptionAllowedHosts), Unsupported
	}
	return p
}

func badRoute(e *Entry, fault *route.RouteError) Problem {
	p := Problem{Code: CodeBadEntry, Source: e.Source, Detail: fault.Err.Error(), Err: &LeftOutError{e.Pattern, fault}}
	p.Nature = natureOf(fault.Err)
	switch fault.Field {
	case "Pattern.Host": // no request has such a host
		p.Origin.Key, p.Err = "host", fault
	case "Pattern.Path":
		p.Origin.Key = "path"
	case "Pattern.Type":
		p.Detail = "path_type: " + p.Detail
	default: // the keys of conditions are named like their fields
		p.Detail = strings.ToLower(fault.Field) + ": " + p.Detail
	}
	return p
}

// A LeftOutError, as the Err of a Problem, says that a rewriter made no entry for
// a path. [Translation.Validate] adds to the problem which route gets the
// requests instead, and replaces the LeftOutError by its cause.
type LeftOutError struct {
	Pattern route.Pattern // as written; it need not be valid
	Err     error         // the cause, or nil
}

// Error names the pattern.
func (e *LeftOutError) Error() string { return e.Pattern.String() + " is left out" }

// Unwrap returns e.Err.
func (e *LeftOutError) Unwrap() error { return e.Err }

// request returns a URL that is as close to the pattern as can be told.
func (e *LeftOutError) request() *rewrite.URL {
	p := e.Pattern.Canonical()
	if p.Type == route.Regex || p.Type == route.RegexFirst {
		p.Path = regex.Example(p.Path)
	}
	return &rewrite.URL{Scheme: "https", Host: strings.Replace(p.Host, "*", "x", 1), Path: "/" + strings.TrimPrefix(p.Path, "/")}
}

// explainLeftOut completes the problems that have a LeftOutError. Only then does
// it need a table, and only of the hosts concerned.
func explainLeftOut(problems []Problem, entries []*Entry, c *Cluster) {
	hosts := make(map[string]bool)
	for i := range problems {
		if left, ok := problems[i].Err.(*LeftOutError); ok {
			hosts[left.Pattern.Canonical().Host] = true
		}
	}
	if len(hosts) == 0 {
		return
	}
	var routes []route.Route[*Entry]
	for _, e := range entries {
		if host := e.host(); hosts[host] || host == "" || host[0] == '*' {
			routes = append(routes, route.Route[*Entry]{Pattern: e.Pattern, When: e.When, Value: e})
		}
	}
	table, _ := route.NewTable(routes, c.table()) // its faults have been reported
	for i := range problems {
		p := &problems[i]
		left, ok := p.Err.(*LeftOutError)
		if !ok {
			continue
		}
		p.Err = left.Err
		u := left.request()
		if e, ok := table.Match(u, nil); ok {
			p.Detail += fmt.Sprintf("; requests such as %.64q now go to the route %.128q", u.Path, e.Pattern)
			p.Related = append([]Source{e.Source}, p.Related...)
		} else {
			p.Detail += fmt.Sprintf("; requests such as %.64q now match no route", u.Path)
		}
	}
}
