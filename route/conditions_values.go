package route

// Reading the values that conditions test.
//
// An ordinary lookup reads a value anew for each condition, because nothing is faster for a short
// request. Once it has read many bytes it keeps the values, so that a long request is not scanned
// again for every route.

import (
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/text/query"
)

// maxReread is how many bytes of a request a lookup reads before it begins to keep values.
const maxReread = 16 << 10

// keptValues has only names that the table tests, so a request cannot make it grow.
type keptValues struct {
	headers              map[string]headerValue
	cookies, query       map[string]string
	hasCookies, hasQuery bool // the map has been filled

	decoded map[string][2]int // by query parameter: where its value begins and ends in text
	text    []byte
}

type headerValue struct {
	text      string
	isPresent bool
}

var keptPool = sync.Pool{New: func() any {
	return &keptValues{
		headers: map[string]headerValue{}, cookies: map[string]string{}, query: map[string]string{}, decoded: map[string][2]int{},
	}
}}

// keeps reports whether the lookup has read so much that it keeps values.
func (req *request) keeps() bool { return req.read > maxReread }

func (req *request) kept() *keptValues {
	if req.values == nil {
		req.values = keptPool.Get().(*keptValues)
	}
	return req.values
}

// releaseValues ends a lookup that has kept values.
func (req *request) releaseValues() {
	v := req.values
	clear(v.headers)
	clear(v.cookies)
	clear(v.query)
	clear(v.decoded)
	v.hasCookies, v.hasQuery, v.text = false, false, v.text[:0]
	keptPool.Put(v)
	req.values = nil
}

// header returns the value of a header. Its bytes count as read, since a Request may have to join them.
func (req *request) header(name string) (value string, ok bool) {
	if req.r == nil {
		return "", false
	}
	if req.keeps() {
		return req.keptHeader(name)
	}
	value, ok = req.r.Header(name)
	req.read += len(value)
	return value, ok
}

func (req *request) keptHeader(name string) (value string, ok bool) {
	headers := req.kept().headers
	h, isKnown := headers[name]
	if !isKnown {
		h.text, h.isPresent = req.r.Header(name)
		headers[name] = h
	}
	return h.text, h.isPresent
}

// cookie returns the value of the first cookie with the given name.
func (x *index) cookie(req *request, name string) (value string, ok bool) {
	if req.keeps() {
		value, ok = x.keptCookies(req)[name]
		return value, ok
	}
	cookies, _ := req.header("Cookie")
	for cookies != "" {
		var key string
		key, value, cookies = cutCookie(cookies)
		if key == name {
			return value, true
		}
	}
	return "", false
}

func (x *index) keptCookies(req *request) map[string]string {
	v := req.kept()
	if v.hasCookies {
		return v.cookies
	}
	v.hasCookies = true
	for cookies, _ := req.header("Cookie"); cookies != ""; {
		var key, value string
		key, value, cookies = cutCookie(cookies)
		keepFirst(v.cookies, x.testedNames[key], value)
	}
	return v.cookies
}

// cutCookie returns the first cookie of a header, and the others. Text without "=" has no name.
func cutCookie(cookies string) (name, value, rest string) {
	pair, rest, _ := strings.Cut(cookies, ";")
	name, value, ok := strings.Cut(strings.Trim(pair, " \t"), "=")
	if !ok {
		return "", "", rest
	}
	return name, value, rest
}

// parameter returns the value of the first query parameter with the given name, still escaped.
func (x *index) parameter(req *request, name string) (value string, ok bool) {
	if req.keeps() {
		value, ok = x.keptQuery(req)[name]
		return value, ok
	}
	start, end, ok := query.Locate(req.query, name)
	if !ok {
		req.read += len(req.query)
		return "", false
	}
	req.read += end
	return req.query[start:end], true
}

func (x *index) keptQuery(req *request) map[string]string {
	v := req.kept()
	if v.hasQuery {
		return v.query
	}
	v.hasQuery = true
	buf := buffers.Get().(*[]byte)
	for pair := range strings.SplitSeq(req.query, "&") {
		key, value, _ := strings.Cut(pair, "=")
		*buf = query.AppendName((*buf)[:0], key)
		keepFirst(v.query, x.testedNames[string(*buf)], value)
	}
	buffers.Put(buf)
	return v.query
}

// keptDecoded returns raw, the value of a query parameter, decoded.
func (req *request) keptDecoded(name, raw string) []byte {
	v := req.kept()
	at, isKnown := v.decoded[name]
	if !isKnown {
		start := len(v.text)
		v.text = query.AppendDecoded(v.text, raw)
		at = [2]int{start, len(v.text)}
		v.decoded[name] = at
	}
	return v.text[at[0]:at[1]]
}

// keepFirst records the first value for a name, which is empty if the table does not test it.
func keepFirst(values map[string]string, name, value string) {
	if name == "" {
		return
	}
	if _, isKnown := values[name]; !isKnown {
		values[name] = value
	}
}

// indexTestedNames fills x.testedNames.
func (x *index) indexTestedNames() {
	for i := range x.when {
		for _, tests := range [...][]condition{x.when[i].cookies, x.when[i].query} {
			for j := range tests {
				if x.testedNames == nil {
					x.testedNames = map[string]string{}
				}
				x.testedNames[tests[j].Name] = tests[j].Name
			}
		}
	}
}
