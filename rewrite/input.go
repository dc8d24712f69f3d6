package rewrite

// Validating and normalizing the URL of a request.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// DotSegments selects how Clean handles the segments "." and "..", including
// escaped forms such as %2e.
//
// A segment is hidden if it appears only to a server that decodes the path once, reads a
// backslash as a slash, or cuts a segment at ";", as in /..%2Fa, /..%5Ca and /..;/a. Servers
// disagree on where a hidden ".." leads, so Clean cannot resolve it, and refuses it unless
// dot-segments are kept. A hidden "." leads nowhere else, and passes.
type DotSegments int8

const (
	RefuseDotSegments  DotSegments = iota // ErrDotSegment
	KeepDotSegments                       // leave them to the backend, where they can lead out of any prefix
	ResolveDotSegments                    // as RFC 3986 section 5.2.4, on escaped bytes
)

// An Input is a listener's policy for validating and normalizing URLs. A nil or
// zero Input uses safe defaults. It is safe for concurrent use.
type Input struct {
	// DotSegments says what happens to dot-segments.
	DotSegments DotSegments `json:",case:ignore"`
	// Normalize decodes escaped unreserved characters and upper-cases the remaining
	// escapes. Without it the bytes are kept, and both spellings still compare
	// equal.
	Normalize bool `json:",case:ignore"`
	// MergeSlashes collapses consecutive slashes in the path.
	MergeSlashes bool `json:",case:ignore"`
	// Strict also rejects paths with an encoded slash, backslash, NUL or control
	// byte or invalid UTF-8 (ErrPath), and every hidden dot-segment, such as ".;",
	// whatever DotSegments says (ErrDotSegment).
	Strict bool `json:",case:ignore"`
	// MaxLength limits the path and the query, each in bytes, before and after
	// escaping. If it is not positive, the limit is 2 MiB.
	MaxLength int `json:",case:ignore"`
}

// Clean validates and normalizes a client's URL. Call it once per request,
// before routing or rewriting.
//
//   - The path must start with "/" or be "*", which is left alone. "?", "#",
//     control bytes, DEL and malformed escapes yield ErrPath. Other bytes that
//     are illegal in a path are escaped.
//   - Normalize, MergeSlashes and DotSegments are then applied. Resolving
//     dot-segments never introduces a leading "//".
//   - In the query, spaces and non-ASCII bytes are escaped. "#", control bytes
//     and DEL yield ErrQuery. Malformed escapes are kept.
//   - The host must be empty or an ASCII host[:port], or the error is ErrHost.
//     It is not modified. Scheme and ForceQuery are ignored.
//
// Every error matches [ErrRefused] and leaves u unchanged. A nil u yields
// ErrTarget. An already clean URL costs no allocation. New strings come from
// s, or from the heap if s is nil.
func (in *Input) Clean(u *URL, s *Scratch) error {
	if u == nil {
		return ErrTarget
	}
	var policy Input
	if in != nil {
		policy = *in
	}
	limit := policy.MaxLength
	if limit <= 0 {
		limit = defaultMaxLength
	}
	path, query := u.Path, u.RawQuery
	if len(path) > limit || len(query) > limit {
		return ErrTooLong
	}
	// Every check comes before the first write: u is unchanged on error.
	bits := scanPath(path)
	if bits != 0 || policy.MergeSlashes {
		var err error
		if path, err = policy.cleanPath(path, bits, limit, s); err != nil {
			return err
		}
	}
	if !queryIsClean(query) {
		var err error
		if query, err = cleanQuery(query, limit, s); err != nil {
			return err
		}
	}
	if u.Host != "" && !hostname.Check(u.Host) {
		return ErrHost
	}
	u.Path, u.RawQuery = path, query
	return nil
}

// cleanPath is the slow path of Clean. bits is the result of scanPath.
func (in *Input) cleanPath(path string, bits uint8, limit int, s *Scratch) (string, error) {
	if path == "*" {
		return path, nil
	}
	if bits&pathPercent != 0 {
		bits |= scanEscapes(path)
	}
	if bits&pathBad != 0 {
		return "", ErrPath
	}
	escapes := 0
	for i := 0; bits&pathEscape != 0 && i < len(path); i++ {
		if pathBits[path[i]] == pathEscape {
			escapes++
		}
	}
	if len(path)+2*escapes > limit {
		return "", ErrTooLong
	}
	if in.Strict {
		if err := checkStrict(path); err != nil {
			return "", err
		}
	}
	dots := false
	if mayHaveDots(path, bits) {
		var err error
		dots, err = in.judgeDots(escape.CountDots(path))
		if err != nil {
			return "", err
		}
	}
	normalizes := in.Normalize && bits&pathPercent != 0 && !escape.IsCanonical(path)
	merges := in.MergeSlashes && strings.Contains(path, "//")
	if escapes == 0 && !dots && !normalizes && !merges {
		return path, nil
	}

	buf := escape.AppendPath(s.temp(len(path)+2*escapes), path)
	if normalizes {
		buf = normalize(buf)
	}
	if merges {
		buf = mergeSlashes(buf)
	}
	if dots {
		buf = resolveDots(buf)
		for len(buf) > 1 && buf[1] == '/' && !strings.HasPrefix(path, "//") {
			buf = buf[1:]
		}
	}
	return s.String(buf), nil
}

// judgeDots applies the policy to the dot-segments of a path, and reports whether they have to be resolved.
func (in *Input) judgeDots(found escape.Dots) (resolves bool, err error) {
	switch {
	case in.Strict && found.Hidden.Any():
		return false, ErrDotSegment
	case in.DotSegments == KeepDotSegments:
		return false, nil
	case found.Hidden.Two > 0, found.Plain.Any() && in.DotSegments != ResolveDotSegments:
		return false, ErrDotSegment
	}
	return found.Plain.Any(), nil
}

// normalize, mergeSlashes and resolveDots rewrite b in place: none of them
// writes more than it has read.

func normalize(b []byte) []byte {
	out := b[:0]
	for i := 0; i < len(b); i++ {
		if b[i] != '%' {
			out = append(out, b[i])
			continue
		}
		if c := escape.Unhex(b[i+1])<<4 | escape.Unhex(b[i+2]); escape.IsUnreserved(c) {
			out = append(out, c)
		} else {
			out = escape.Append(out, c)
		}
		i += 2
	}
	return out
}

func mergeSlashes(b []byte) []byte {
	out := b[:0]
	for i, c := range b {
		if c != '/' || i == 0 || b[i-1] != '/' {
			out = append(out, c)
		}
	}
	return out
}

// resolveDots removes dot-segments as in RFC 3986, section 5.2.4. ".." also
// removes the preceding segment, and a final dot-segment leaves a final slash.
func resolveDots(b []byte) []byte {
	out := b[:0]
	for start := 0; start < len(b); {
		end := start + 1 // b[start] is a slash
		for end < len(b) && b[end] != '/' {
			end++
		}
		dot := escape.NoDot
		if segment := b[start+1 : end]; len(segment) <= len("%2e%2e") { // converting a long one would allocate
			dot = escape.DotSegment(string(segment))
		}
		if dot == escape.TwoDot {
			for n := len(out); n > 0; {
				n--
				if out[n] == '/' {
					out = out[:n]
					break
				}
			}
		}
		if dot == escape.NoDot {
			out = append(out, b[start:end]...)
		} else if end == len(b) {
			out = append(out, '/')
		}
		start = end
	}
	return out
}

// cleanQuery escapes spaces and non-ASCII bytes, and rejects other illegal
// bytes.
func cleanQuery(query string, limit int, s *Scratch) (string, error) {
	escapes := 0
	for i := range len(query) {
		switch c := query[i]; {
		case c == '#' || c < ' ' || c == 0x7F:
			return "", ErrQuery
		case c == ' ' || c >= 0x80:
			escapes++
		}
	}
	if len(query)+2*escapes > limit {
		return "", ErrTooLong
	}
	if escapes == 0 {
		return query, nil
	}
	buf := s.temp(len(query) + 2*escapes)
	for i := range len(query) {
		if c := query[i]; c == ' ' || c >= 0x80 {
			buf = escape.Append(buf, c)
		} else {
			buf = append(buf, c)
		}
	}
	return s.String(buf), nil
}
