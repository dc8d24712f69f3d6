package analysis

import (
	"cmp"
	"maps"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file divides requests by method, headers, cookies and query.

// A variable is a part of a request that the conditions of routes test: the method, the Host
// header, or one header, cookie or query parameter.
type variable struct {
	in     place
	name   string
	values []string // an example value for each way in which the tests can turn out
}

// A place is the part of a request in which a variable is found.
type place int8

const (
	inMethod place = iota
	inHost
	inQuery
	inHeader
	inCookie
)

// absent is the value of a variable that the request lacks.
const absent = "\xff"

// A probe enumerates the combinations of values that the variables of a cell can have. It is the
// route.Request that the lookup reads, and it varies only the variables that the lookup has asked
// for. With n routes that each test another header, the lookup stops at the first header that
// matches, so n+1 requests are enough rather than 2ⁿ.
type probe struct {
	base      Request
	variables []*variable
	chosen    []choice // in the order in which they were asked for
	gap       string   // why the values may not cover all requests, or empty
}

// A choice is the current value of a variable, as an index into its values.
type choice struct {
	*variable
	index int
}

// value returns the current value of v. From the first call on, v is among the variables that next
// varies.
func (p *probe) value(v *variable) string {
	for _, c := range p.chosen {
		if c.variable == v {
			return v.values[c.index]
		}
	}
	p.chosen = append(p.chosen, choice{v, 0})
	return v.values[0]
}

// next moves to the next combination, if there is one.
func (p *probe) next() bool {
	for ; len(p.chosen) > 0; p.chosen = p.chosen[:len(p.chosen)-1] {
		if last := &p.chosen[len(p.chosen)-1]; last.index+1 < len(last.values) {
			last.index++
			return true
		}
	}
	return false
}

// begin returns the request to look up for the current combination. A table reads the host and the
// query from the URL without calling the probe, so begin chooses their values in advance.
func (p *probe) begin() site.Request {
	for _, v := range p.variables {
		if v.in == inHost || v.in == inQuery {
			p.value(v)
		}
	}
	return site.Request{URL: p.request().URL, Header: p, Port: p.base.Port}
}

func (p *probe) Method() string { return p.value(p.variables[0]) }

func (p *probe) Header(name string) (string, bool) {
	for _, v := range p.variables {
		if v.in == inHeader && v.name == name {
			value := p.value(v)
			return strings.TrimPrefix(value, absent), value != absent
		}
		if v.in == inCookie && name == "Cookie" {
			p.value(v)
		}
	}
	return p.request().ForSite().Header.Header(name)
}

// request returns the current combination.
func (p *probe) request() Request {
	r := p.base
	for _, c := range p.chosen {
		switch value := c.values[c.index]; {
		case value == absent:
		case c.in == inMethod:
			r.Method = value
		case c.in == inHost:
			r.URL.Host = value
		case c.in == inQuery:
			r = r.withParam(c.name, value)
		case c.in == inHeader:
			r.Headers = append(r.Headers, [2]string{c.name, value})
		default:
			r.Headers = append(r.Headers, [2]string{"Cookie", c.name + "=" + value})
		}
	}
	return r
}

func (r Request) withParam(name, value string) Request {
	pair := escape.AppendQuery(append(escape.AppendQuery(nil, name), '='), value)
	r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+string(pair), "&")
	return r
}

// methods returns the variable for the request method. Its values are the methods that routes or
// redirects tell apart, and one more that stands for all other methods.
func methods(sites []*site.Site) variable {
	list := []string{"GET", "POST", "HEAD"}
	for r := range site.Join(sites...).Routes() {
		for _, m := range r.Entry.When.Methods {
			if !slices.Contains(list, m) {
				list = append(list, m)
			}
		}
	}
	unlisted := "PROPFIND"
	for slices.Contains(list, unlisted) {
		unlisted += "X"
	}
	return variable{in: inMethod, values: append(list, unlisted)}
}

// newProbe returns a probe for the conditions of the routes that match a cell.
func (x *explorer) newProbe(c *cell, base Request) *probe {
	p := &probe{base: base, variables: []*variable{&x.method}}
	var headers, cookies, params []route.Condition
	for _, r := range c.matching {
		if !x.otherPorts && r.Entry.Role == ingress.RoleOtherPort {
			x.assume(assumeHostPort)
			continue
		}
		when := &r.Entry.When
		for _, h := range when.Headers {
			h.Name = textproto.CanonicalMIMEHeaderKey(h.Name)
			headers = append(headers, h)
		}
		cookies, params = append(cookies, when.Cookies...), append(params, when.Query...)
	}
	for _, tests := range byName(headers) {
		switch name := tests[0].Name; {
		case name == "Host":
			if c.host.pattern != c.host.example {
				p.gap = "a condition tests the Host header of a wildcard"
			}
			x.addVariable(p, inHost, spellingsOf(base), tests)
		case name == "Cookie" && cookies != nil:
			x.addCookieHeader(p, tests, cookies)
			cookies = nil
		default:
			x.addVariable(p, inHeader, domain{"", `^[ \t]|` + notInField}, tests)
		}
	}
	for _, tests := range byName(cookies) {
		x.addVariable(p, inCookie, domain{"", ";|" + notInField}, tests)
	}
	for _, tests := range byName(params) {
		x.addVariable(p, inQuery, domain{}, tests)
	}
	return p
}

// notInField matches text that cannot be a header's value: it has a control character other than a
// tab, or ends in white space.
const notInField = `[\x00-\x08\n-\x1f\x7f]|[ \t]$`

// spellingsOf returns the Host headers that name the host of r: in any letter case, with or without
// a final dot, and with any port unless the port in the URL selects the listener.
func spellingsOf(r Request) domain {
	name, port := hostname.Split(r.URL.Host)
	ports := `(?::\d*)?`
	if port != "" && r.Port == 0 {
		ports = ":" + port
	}
	return domain{"^(?i)" + regexp.QuoteMeta(name) + `\.?` + ports + "$", `[^\x00-\x7f]`}
}

func byName(tests []route.Condition) (groups [][]route.Condition) {
	slices.SortStableFunc(tests, func(a, b route.Condition) int { return cmp.Compare(a.Name, b.Name) })
	for i, t := range tests {
		if i == 0 || t.Name != tests[i-1].Name {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], t)
	}
	return groups
}

// valueExpression returns a regular expression for the values that pass the test c. For a negated
// test it matches the values that fail, which divides the values in the same way. anything is the
// expression for arbitrary text.
func valueExpression(c route.Condition, anything string) string {
	switch c.Test {
	case route.Equals, route.NotEquals:
		return regexp.QuoteMeta(c.Value)
	case route.BeginsWith, route.NotBeginsWith:
		return regexp.QuoteMeta(c.Value) + anything
	case route.Matches, route.NotMatches:
		return regex.Enclose(c.Value)
	}
	return anything
}

// addVariable adds the variable that some tests with the same name are about. It picks one example
// from values for each way in which the tests can turn out.
func (x *explorer) addVariable(p *probe, in place, values domain, tests []route.Condition) {
	v, exprs := &variable{in, tests[0].Name, []string{absent}}, make(map[string]bool)
	for _, t := range tests {
		expr := "^" + valueExpression(t, "(?s:.*)") + "$"
		exprs[expr] = true
		if x.compile(expr).Unicode {
			p.gap, v.values = "a condition tests text that is not ASCII", append(v.values, t.Value)
		}
	}
	for _, c := range x.divide(values, slices.Sorted(maps.Keys(exprs))) {
		if c.Matches != nil || in == inHost { // otherwise the value is as good as absent
			v.values = append(v.values, c.Example)
		}
		if in == inHost && !hostname.Check(c.Example) {
			p.gap = "a condition tests the port in the Host header"
		}
	}
	p.variables = append(p.variables, v)
}

// addCookieHeader adds one variable for conditions on the Cookie header and on single cookies.
func (x *explorer) addCookieHeader(p *probe, tests, cookies []route.Condition) {
	x.assume(assumeCookies)
	const pair = `[!-:<>-~]+=[!-:<-~]*`
	var repeated []string
	for _, named := range byName(cookies) {
		name := regexp.QuoteMeta(named[0].Name) + "="
		repeated = append(repeated, "(?:^|; )"+name+".*; "+name)
		for _, c := range named {
			if c.Test == route.Matches || c.Test == route.NotMatches {
				p.gap = "expressions test both a cookie and the whole Cookie header"
			}
			tests = append(tests, route.Condition{Test: route.Matches, Value: "(?:.*; )?" + name + valueExpression(c, "[^;]*") + "(?:;.*)?"})
		}
	}
	x.addVariable(p, inHeader, domain{"^" + pair + "(?:; " + pair + ")*$", strings.Join(repeated, "|")}, tests)
}
