package rewrite

// Validating and compiling explicit mappings.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/errlist"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A MappingError describes an invalid Mapping.
type MappingError struct {
	Index  int         // index in the slice passed to CompileMappings
	Kind   MappingKind // of the mapping
	Param  string      // "kind", "from" or "to"
	Offset int         // byte offset in the parameter, or -1 for all of it
	Err    error       // what is wrong and what to write instead
}

// Error returns one line that names the mapping, its kind and the parameter.
func (e *MappingError) Error() string {
	return "mapping " + strconv.Itoa(e.Index) + ": " + e.Kind.String() + ": " + e.Param + ": " + e.Err.Error()
}

// Unwrap returns e.Err.
func (e *MappingError) Unwrap() error { return e.Err }

// MappingErrors lists all errors found by [CompileMappings], in input order.
type MappingErrors []*MappingError

// Error returns one line for each of the first hundred errors, and counts the rest.
func (l MappingErrors) Error() string { return errlist.Lines("rewrite: ", l) }

// Unwrap returns the individual errors, for errors.Is and errors.As.
func (l MappingErrors) Unwrap() []error { return errlist.Unwrap(l) }

// CompileMappings validates and compiles a list of mappings, which may be empty
// and is not retained. opts may be nil. Only opts.Regexp is used, and the limits that opts.Untrusted puts
// on loading, which does not restrict where a mapping leads. On failure it returns nil and a [MappingErrors].
func CompileMappings(list []Mapping, opts *Options) (*Mappings, error) {
	return new(mappingCompiler).compileAll(list, opts)
}

func (c *mappingCompiler) compileAll(list []Mapping, opts *Options) (*Mappings, error) {
	if opts != nil {
		c.pricer = opts.pricer()
	}
	out := new(Mappings)
	for i, m := range list {
		c.index, c.kind = i, m.Kind
		err := c.pricer.CountRule(m.From, m.To)
		if err != nil {
			c.fail("from", err)
			break
		}
		if m.Kind < 0 || int(m.Kind) >= len(out.kinds) {
			c.fail("kind", errors.New("unknown: use MapLocation, MapCookiePath or MapCookieDomain"))
			continue
		}
		out.kinds[m.Kind] = append(out.kinds[m.Kind], c.compile(m))
		if c.pricer.HasRefused() {
			break
		}
	}
	if len(c.errs) > 0 {
		return nil, c.errs
	}
	return out, nil
}

// A mappingCompiler compiles mappings and collects their errors.
type mappingCompiler struct {
	pricer       regex.Pricer
	errs         MappingErrors
	validateOnly bool // do not compile regular expressions

	index int
	kind  MappingKind
}

func (c *mappingCompiler) fail(param string, err error) {
	e := &MappingError{Index: c.index, Kind: c.kind, Param: param, Offset: -1, Err: err}
	if at, ok := errors.AsType[*placeholder.Error](err); ok {
		e.Offset = at.Offset
	}
	c.errs = append(c.errs, e)
}

// compile compiles m. The result is usable only if no error was recorded.
func (c *mappingCompiler) compile(m Mapping) compiledMapping {
	valid := true
	for _, p := range []struct{ name, text string }{{"from", m.From}, {"to", m.To}} {
		if err := c.checkText(p.name, p.text); err != nil {
			c.fail(p.name, err)
			valid = false
		}
	}
	if !valid {
		return compiledMapping{}
	}
	if expr, ok := strings.CutPrefix(m.From, "~"); ok {
		return c.compileRegex(expr, m.To)
	}
	var out compiledMapping
	for _, p := range []struct {
		name, text string
		url        *mappingURL
	}{{"from", m.From, &out.from}, {"to", m.To, &out.to}} {
		var err error
		if i := strings.IndexByte(p.text, '$'); i >= 0 {
			err = cause.Unsupportedf("%w", placeholder.At("a $ (variables are not supported)", i, "the text itself, or %24 for a dollar sign"))
		} else if *p.url, err = c.parseLiteral(p.text); err == nil {
			continue
		}
		c.fail(p.name, fmt.Errorf("%s %w", quote(p.text), err))
	}
	return out
}

// checkText checks the length and the bytes of From or To.
func (c *mappingCompiler) checkText(param, s string) error {
	if len(s) > maxParam {
		return fmt.Errorf("%d bytes long: at most %d", len(s), maxParam)
	}
	if i := indexInvalidUTF8(s); i >= 0 {
		return placeholder.At(fmt.Sprintf("byte %#02x, which is not UTF-8,", s[i]), i, fmt.Sprintf("%%%02X in a path", s[i]))
	}
	for i := range len(s) {
		switch b := s[i]; {
		case b < ' ' || b == 0x7F:
			return placeholder.At("a control byte", i, fmt.Sprintf("%%%02X in a path, or remove it", b))
		case b == ';' && c.kind != MapLocation:
			return placeholder.At("a semicolon, which ends the attribute,", i, "the value of the attribute alone")
		case b == ',' && c.kind == MapCookiePath && param == "to":
			return placeholder.At("a comma, which some clients treat as a cookie separator,", i, "%2C")
		}
	}
	return nil
}

// parseLiteral parses From or To of a mapping that has no regular expression.
func (c *mappingCompiler) parseLiteral(s string) (mappingURL, error) {
	switch c.kind {
	case MapCookieDomain:
		name, err := hostname.ParseName(strings.TrimPrefix(s, "."))
		if err != nil {
			return mappingURL{}, hostError(err, len(s)-len(strings.TrimPrefix(s, ".")))
		}
		return mappingURL{host: name}, nil
	case MapCookiePath:
		path, err := mappedPath(s, 0)
		return mappingURL{path: path}, err
	}
	if s == "default" || s == "off" {
		return mappingURL{}, errors.New(`is an nginx keyword: remove the mapping; "default" is derived automatically`)
	}
	scheme, rest, ok := strings.Cut(s, "://")
	if !ok || strings.HasPrefix(s, "/") {
		path, err := mappedPath(s, 0)
		return mappingURL{path: path}, err
	}
	if !isHTTP(scheme) {
		return mappingURL{}, placeholder.At("the scheme "+quote(scheme), 0, "http or https")
	}
	host, path := rest, ""
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		host, path = rest[:i], rest[i:]
	}
	at := len(scheme) + len("://")
	name, err := hostname.Parse(host)
	if err != nil {
		return mappingURL{}, hostError(err, at)
	}
	out := mappingURL{scheme: strings.ToLower(scheme), host: name}
	if path != "" {
		out.path, err = mappedPath(path, at+len(host))
	}
	return out, err
}

// hostError converts an error about a host that starts at offset base of a
// parameter.
func hostError(err error, base int) error {
	if h, ok := errors.AsType[*hostname.Error](err); ok {
		return placeholder.At("no host ("+h.Reason+")", base+h.Offset, "a name such as example.com")
	}
	return err
}

// mappedPath validates and escapes a path that starts at offset base of a
// parameter.
func mappedPath(s string, base int) (string, error) {
	if s != "" && s[0] != '/' && s[0] != '?' && s[0] != '#' {
		return "", placeholder.At("no slash", base, `a path that begins with "/", or "http://host/path"`)
	}
	if i := strings.IndexAny(s, "?#"); i >= 0 {
		return "", placeholder.At("a query or a fragment", base+i, "the URL without it; the response's query and fragment are kept")
	}
	err := checkPath(s)
	if at, ok := errors.AsType[*placeholder.Error](err); ok {
		err = placeholder.At(at.Found, base+at.Offset, at.Remedy)
	}
	if err != nil {
		return "", err
	}
	return string(escape.AppendPath(nil, s)), nil
}

// compileRegex compiles a mapping whose From is "~" + expr.
func (c *mappingCompiler) compileRegex(expr, to string) compiledMapping {
	expr, fold := strings.CutPrefix(expr, "*")
	fold = fold || c.kind == MapCookieDomain // host names ignore case
	// The limits and error messages are those of RewritePath.
	p := preparer{pricer: c.pricer, action: RewritePath(expr, "/")}
	parsed, price := p.regexArg(fold)
	c.pricer = p.pricer
	if parsed == nil {
		for _, e := range p.errs {
			c.fail("from", e.Err)
		}
		return compiledMapping{}
	}
	parts, _, err := placeholder.Split(to, 0, mappingSyntax(parsed), func(dst []byte, s string) []byte { return append(dst, s...) })
	if err != nil {
		c.fail("to", fmt.Errorf("%s %w", quote(to), err))
		return compiledMapping{}
	}
	if err := c.checkReplacement(parts); err != nil {
		c.fail("to", fmt.Errorf("%s %w", quote(to), err))
		return compiledMapping{}
	}
	if c.validateOnly {
		return compiledMapping{}
	}
	if fold {
		expr = "(?i)" + expr
	}
	re, err := automata.Compile(expr)
	if err != nil {
		c.fail("from", fmt.Errorf("%s: %w", quote(expr), err))
		return compiledMapping{}
	}
	return compiledMapping{re: &automata.Priced{Regexp: re, Price: price}, parts: slices.Clip(parts)}
}

// checkReplacement rejects a To whose every expansion would be invalid, because
// such a mapping would silently do nothing. It also normalizes a constant cookie
// domain in place.
func (c *mappingCompiler) checkReplacement(parts templateParts) error {
	if len(parts) == 0 {
		return errors.New("is empty: write the replacement")
	}
	text := parts[0].Text
	switch {
	case parts[0].Group != 0:
	case c.kind == MapLocation && !hasSafeStart(text):
		return placeholder.At("a leading space or backslash", 0, "a URL or a path")
	case c.kind == MapCookiePath && text[0] != '/':
		return placeholder.At("no slash", 0, `a path that begins with "/"`)
	case c.kind == MapCookieDomain && len(parts) == 1:
		to, err := c.parseLiteral(text)
		parts[0].Text = to.host
		return err
	}
	return nil
}
