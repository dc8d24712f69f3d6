package httpcopy

// How far each value of a response has been mapped back. rewritehttp/mapper.go reads and writes these marks.

import (
	"math"
	"strings"
	"sync"
)

// A Level is the number of rewrites that a value still reflects. The backend's /login behind two mounts has the
// level 2, the inner mount's /en/login has 1, and the client's /shop/en/login has 0.
type Level int

const (
	Finished Level = 0
	Unmapped Level = math.MaxInt
)

// Goal returns the level to which an Inverse that is made from rec leads: that in front of the nearest mount.
func (rec *Record) Goal() (level Level) {
	for range rec.Mount().Earlier().All {
		level++
	}
	return level
}

// A Mark has the levels of one value. Its origin is the scheme and host of a URL, or the Domain of a cookie.
type Mark struct {
	Path, Origin Level
	IsOfBackend  bool // it is a cookie from a backend's own header
	// Segments is what mapping has put in front of its path, or "". A renamed value below that has the same level.
	Segments string
}

// A Key is the part of a value by which its Mark is found: a cookie's name and Path, or a URL without its query and
// fragment. A middleware may change the rest on the way, as by signing the cookie.
type Key struct {
	header, cookie, url     string
	isPathAlone, isSegments bool
}

// KeyOf returns the Key of a cookie, or of a URL in another header.
func KeyOf(header, value string) Key {
	if header != "Set-Cookie" {
		return Key{header: header, url: WithoutTail(value)}
	}
	c := CookieOf(value)
	return Key{header: header, cookie: c.Name, url: c.Path}
}

// PathAlone returns a second Key for a URL, which stays the same if a middleware changes the scheme or the host.
func (key Key) PathAlone() Key {
	key.url, key.isPathAlone = PathOf(key.url), true
	return key
}

// PathOf returns the path of a URL, as it is written.
func PathOf(url string) string {
	url = WithoutTail(url)
	if before, rest, ok := strings.Cut(url, "//"); ok && !strings.Contains(before, "/") {
		host, _, _ := strings.Cut(rest, "/")
		return rest[len(host):]
	}
	return url
}

// WithoutTail returns a URL without its query and fragment.
func WithoutTail(url string) string {
	url, _, _ = strings.Cut(url, "#")
	url, _, _ = strings.Cut(url, "?")
	return url
}

// A Cookie has what a client tells cookies apart by. An attribute that is missing is empty.
type Cookie struct{ Name, Path, Domain string }

// CookieOf reads a value of Set-Cookie. Unlike http.ParseSetCookie, it accepts any value.
func CookieOf(value string) (c Cookie) {
	pair, attributes, _ := strings.Cut(value, ";")
	c.Name, _, _ = strings.Cut(pair, "=")
	for attribute := range strings.SplitSeq(attributes, ";") {
		name, text, _ := strings.Cut(attribute, "=")
		name, text = strings.TrimSpace(name), strings.TrimSpace(text)
		switch {
		case strings.EqualFold(name, "path"):
			c.Path = text
		case strings.EqualFold(name, "domain") && text != "":
			c.Domain = strings.ToLower(strings.TrimPrefix(text, "."))
		}
	}
	return c
}

// A markTable has the marks of one request. It has a lock, because a handler behind http.TimeoutHandler may still
// be mapping its header while an outer one reads the table.
type markTable struct {
	mu      sync.Mutex
	marks   map[Key]Mark
	longest int // the length of the longest Segments
}

// MarkOf returns what SetMark has stored for key, or else for its path alone, or else for segments with which that
// begins. rec may be nil.
func (rec *Record) MarkOf(key Key) Mark {
	if first := rec.First(); first != nil {
		if table := first.marks.Load(); table != nil {
			table.mu.Lock()
			defer table.mu.Unlock()
			mark, ok := table.marks[key]
			if !ok {
				mark, ok = table.marks[key.PathAlone()]
			}
			for path, end := PathOf(key.url)+"/", table.longest; !ok && end > 0; end-- {
				if end < len(path) && path[end] == '/' {
					mark, ok = table.marks[Key{header: key.header, url: path[:end], isSegments: true}]
				}
			}
			if ok {
				return mark
			}
		}
	}
	return Mark{Path: Unmapped, Origin: Unmapped}
}

// HasMapped reports whether a value of a header has reached the goal of rec. It is false if rec is nil,
// and for Link, whose value is a list of URLs with a mark each.
func (rec *Record) HasMapped(header, value string) bool {
	if rec == nil || header == "Link" {
		return false
	}
	mark := rec.MarkOf(KeyOf(header, value))
	return max(mark.Path, mark.Origin) <= rec.Goal()
}

// SetMark stores a mark for all Records of a request.
func (rec *Record) SetMark(key Key, mark Mark) {
	first := rec.First()
	if first.marks.Load() == nil {
		first.marks.CompareAndSwap(nil, &markTable{marks: map[Key]Mark{}})
	}
	table := first.marks.Load()
	table.mu.Lock()
	defer table.mu.Unlock()
	table.marks[key] = mark
	if mark.Segments != "" {
		table.marks[Key{header: key.header, url: mark.Segments, isSegments: true}] = Mark{Path: mark.Path, Origin: Unmapped}
		table.longest = max(table.longest, len(mark.Segments))
	}
}
