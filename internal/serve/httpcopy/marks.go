package httpcopy

// How far each value of a response has been mapped back. rewritehttp/mapper.go says which places write and read these marks.

import "math"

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
	Path, Origin  Level
	IsOfBackend   bool // it comes from a backend's own header, so a proxy has decided on it
	IsCopyDecided bool // it is a token that has got its copy, or is to get none; see rewritehttp/mapper_token.go
}

// Unmarked is the Mark of a value that no place has seen.
var Unmarked = Mark{Path: Unmapped, Origin: Unmapped}

// A Marked is the result of a place for one cookie or URL.
type Marked struct {
	Header, From, To string
	Mark
	IsDerived bool // a rewrite has been undone on its path, and no explicit mapping has applied
	IsCopy    bool // it is the copy of a token, which the place has added
}

// A MarkList has the results of one place, and never changes.
type MarkList struct {
	Results []Marked
	Prefix  string // that the place puts back
	Earlier *MarkList
}

// AddMarks stores the results of a place for all Records of a request, and takes over the slice. It needs no lock,
// although a handler behind http.TimeoutHandler may still be mapping its header while an outer one reads the marks.
func (rec *Record) AddMarks(results []Marked, prefix string) {
	latest, list := &rec.First().marks, &MarkList{Results: results, Prefix: prefix}
	for isStored := false; !isStored; isStored = latest.CompareAndSwap(list.Earlier, list) {
		list.Earlier = latest.Load()
	}
}

// Marks returns the list of the latest place, or nil. rec may be nil.
func (rec *Record) Marks() *MarkList {
	if rec == nil {
		return nil
	}
	return rec.First().marks.Load()
}
