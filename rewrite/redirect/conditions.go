package redirect

// Compiling the conditions of a rule on the query and on headers.

import (
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/text/token"
)

// conditions has the Query, Headers and UnlessHeaders of a rule.
type conditions struct {
	query   []*expression
	headers []headerCondition
}

// A headerCondition is one entry of Headers or UnlessHeaders.
type headerCondition struct {
	name      string // canonical
	field     string // for errors
	value     *expression
	mustMatch bool
}

func (h headerCondition) subject() *subject {
	if h.mustMatch {
		return ofHeader
	}
	return ofUnlessHeader
}

func (r *rule) hasQuery() bool   { return r.conditions != nil && len(r.conditions.query) > 0 }
func (r *rule) hasHeaders() bool { return r.conditions != nil && len(r.conditions.headers) > 0 }

func (c *conditions) appendHeaderNames(names []string) []string {
	for _, h := range c.headers {
		names = append(names, h.name)
	}
	return names
}

func queryField(i int) string { return "query[" + strconv.Itoa(i) + "]" }

// parseConditions also returns the groups that the rule's To can refer to.
func (c *compiler) parseConditions(from *Rule) (*conditions, queryGroups) {
	var (
		all    conditions
		groups queryGroups
	)
	for i, text := range from.Query {
		if c.mustStop() {
			break
		}
		e, parsed := c.parseExpression(queryField(i), text, ofQuery)
		all.query = append(all.query, e)
		groups.add(parsed)
	}
	all.headers = slices.Concat(c.parseHeaders("headers", from.Headers, true), c.parseHeaders("unlessHeaders", from.UnlessHeaders, false))
	return &all, groups
}

func (c *compiler) parseHeaders(key string, headers map[string]string, mustMatch bool) (list []headerCondition) {
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		if c.mustStop() {
			break
		}
		if !c.isReadable(key, name) {
			continue
		}
		if !token.Is(name) {
			c.check(key, name, errors.New("is not the name of a header: write one such as Accept-Language"))
			continue
		}
		h := headerCondition{name: token.Canonical(name), field: key + "[" + name + "]", mustMatch: mustMatch}
		h.value, _ = c.parseExpression(h.field, headers[name], h.subject())
		list = append(list, h)
	}
	return list
}

func (c *compiler) compileConditions(all *conditions) {
	for i, e := range all.query {
		c.check(queryField(i), e.written, e.compile(c.pricer.Cache))
	}
	for _, h := range all.headers {
		c.check(h.field, h.value.source, h.value.compile(c.pricer.Cache))
	}
}
