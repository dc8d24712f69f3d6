package route

// Finding the route for a request. The records of a small host are scanned in order
// of precedence. Other hosts have a pathTable, and perhaps a mergedHost.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// fewRecords is the number of records up to which a host is scanned.
const fewRecords = 64

// find returns the index of the best route for a request, or -1. With an error, it returns the route
// whose expression has ended the lookup. The functions that it calls return the same.
func (x *index) find(host, path string, req *request) (route int32, err error) {
	if path == "" || path[0] != '/' {
		return -1, nil
	}
	route, req.budget.perExpression = -1, x.budget
	if x.anyHost == 0 && x.hostCount() == 1 { // the table routes by path alone
		route, err = x.findInHost(0, path, req)
	} else {
		var s hostSearch
		for h := x.firstHost(&s, host); h >= 0; h = x.nextHost(&s) {
			route, err = x.findInHost(h, path, req)
			if route >= 0 || !x.tryNext {
				break
			}
		}
	}
	if req.budget.isCostly() {
		req.budget.release()
	}
	if req.values != nil {
		req.releaseValues()
	}
	return route, err
}

// findInHost is find for the routes of one host.
func (x *index) findInHost(h int32, path string, req *request) (int32, error) {
	host := &x.hosts[h]
	if host.pathTable != 0 {
		pt := &x.pathTables[host.pathTable-1]
		if pt.merged != 0 {
			return x.findMerged(pt, host.longestPath(), path, req)
		}
		route, err := x.findHashed(pt, host.longestPath(), path, req)
		if route >= 0 {
			return route, err
		}
		return x.tryRecords(x.records[host.regexTail:x.hosts[h+1].first], path, req)
	}
	records := x.recordsOf(h)
	// The scan below compares bytes, so it cannot handle escapes. Those beyond the
	// longest path are never compared.
	if hasEscape(path[:min(len(path), int(host.longestPath()))]) {
		return x.tryRecords(records, path, req)
	}
	for i := range records {
		r := &records[i]
		n := int(r.sizeAndType >> typeBits)
		if n > len(path) || n >= 4 && load32(path, n-4) != r.tail {
			continue // most records fail here, which keeps the branches below predictable
		}
		switch r.sizeAndType & typeMask {
		case uint32(Exact):
			if n != len(path) {
				continue
			}
		case uint32(Prefix):
			if n < len(path) && path[n] != '/' {
				continue
			}
		case uint32(RegexFirst), uint32(Regex):
			route, err := x.tryRecords(records[i:i+1], path, req)
			if route >= 0 {
				return route, err
			}
			continue
		}
		if path[:n] != x.pathOf(r) {
			continue
		}
		if r.target&hasMembers == 0 {
			return int32(r.target), nil
		}
		route, err := x.chooseRoute(r.target, req)
		if route >= 0 {
			return route, err
		}
	}
	return -1, nil
}

// tryRecords returns the first route of the records that matches, or -1. Unlike the
// faster scan in findInHost, it handles every path type and escapes in the path.
func (x *index) tryRecords(records []record, path string, req *request) (int32, error) {
	for i := range records {
		ok, err := x.matches(&records[i], path, true, &req.budget)
		if err != nil {
			return x.firstRoute(&records[i]), err
		}
		if !ok {
			continue
		}
		route, err := x.chooseRoute(records[i].target, req)
		if route >= 0 {
			return route, err
		}
	}
	return -1, nil
}

// matches reports whether the path of one record matches. useFilter is as for certainlyMisses. It is
// false once the filter of the whole host has given up, or each expression would take as long again.
func (x *index) matches(r *record, path string, useFilter bool, b *budget) (bool, error) {
	switch r.pathType() {
	case Prefix:
		_, ok := escape.CutSegments(path, x.pathOf(r), false)
		return ok, nil
	case Exact:
		n, ok := escape.CutPrefix(path, x.pathOf(r), false)
		return ok && n == len(path), nil
	case Template:
		return outlineMatches(x.pathOf(r), path), nil
	case TextPrefix:
		_, ok := escape.CutPrefix(path, x.pathOf(r), false)
		return ok, nil
	}
	return matchesExpression(&x.exprs[r.path], path, useFilter, b)
}

func matchesExpression(e *expression, path string, useFilter bool, b *budget) (bool, error) {
	if e.matchesAll {
		return true, nil
	}
	if len(path) >= e.LongPathBytes() {
		isMiss := e.certainlyMisses(path, useFilter, b)
		if isMiss {
			return false, nil
		}
	}
	if matched, isKnown := b.recall(e); isKnown {
		return matched, nil
	}
	if i := strings.IndexByte(path, '%'); i < 0 || escape.IsNormal(path[i:]) {
		return matchWithin(b, e, path)
	}
	buf := buffers.Get().(*[]byte)
	*buf = escape.AppendNormal((*buf)[:0], path, false)
	matched, err := matchWithin(b, e, *buf)
	buffers.Put(buf)
	return matched, err
}
