package main

// This file changes the headers of a message that is passed on.

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// edit removes Host and the hop-by-hop headers, and then applies ops. In the other
// order, a client could remove a route's header by naming it in Connection.
func (h *head) edit(ops iter.Seq[ingress.HeaderOp]) {
	h.fields = slices.DeleteFunc(h.fields, func(f field) bool { return h.hopByHop(f.name) || strings.EqualFold(f.name, "Host") })
	for op := range ops {
		if strings.EqualFold(op.Name, "Content-Length") || strings.EqualFold(op.Name, "Transfer-Encoding") {
			continue // the body keeps the framing that it came with
		}
		if op.Op != ingress.AddHeader {
			h.fields = slices.DeleteFunc(h.fields, func(f field) bool { return strings.EqualFold(f.name, op.Name) })
		}
		if op.Op != ingress.RemoveHeader {
			h.fields = append(h.fields, field{op.Name, op.Value})
		}
	}
	h.joinVary()
}

// claim matches the headers that only a proxy may send, because a backend takes the client's address, the
// public URL or the page to serve from them. Backends read "_" and "." in a name as "-".
var claim = regexp.MustCompile(`(?i)^(forwarded|x.forwarded..*|x.real.ip|(x.)?script.name|x.(original|rewrite).url)$`)

// removeClaims removes those headers from a client's request.
func (h *head) removeClaims() {
	h.fields = slices.DeleteFunc(h.fields, func(f field) bool { return claim.MatchString(f.name) })
}

// joinVary puts all names of Vary into one line, because nginx 1.22 reads only the last.
func (h *head) joinVary() {
	isVary := func(f field) bool { return strings.EqualFold(f.name, "Vary") }
	var names []string
	for _, f := range h.fields {
		if isVary(f) {
			names = append(names, strings.Fields(strings.ReplaceAll(f.value, ",", " "))...)
		}
	}
	if slices.Contains(names, "*") { // it forbids sharing the page, but nginx obeys it only if it stands alone
		names = []string{"*"}
	}
	h.fields = slices.DeleteFunc(h.fields, isVary)
	if len(names) > 0 {
		h.fields = append(h.fields, field{"Vary", strings.Join(names, ", ")})
	}
}

// mapBack turns the upstream's URLs in a response into the client's.
func (h *head) mapBack(v rewrite.Inverse) {
	kept := h.fields[:0]
	for _, f := range h.fields {
		changed := false
		switch strings.ToLower(f.name) {
		case "location", "content-location":
			f.value, changed = v.Location(f.value)
		case "refresh":
			f.value, changed = v.Refresh(f.value)
		case "set-cookie":
			f.value, changed = v.SetCookie(f.value)
		}
		if !changed || f.value != "" { // a mapping can remove a header
			kept = append(kept, f)
		}
	}
	h.fields = kept
}
