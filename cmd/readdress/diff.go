package main

// diff: whether two configurations give the same result.

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/convert"
	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// diffFlags are the flags of diff beside those about manifests.
type diffFlags struct {
	n, most    int
	seed       uint64
	log, urls  string
	hosts      list
	scheme     string
	method     string
	headers    list
	listenPort int
	asJSON     bool
	harmless   *unread.Harmless

	requireProof, converted, mergeClasses bool
	target                                convert.Target
}

func runDiff(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var in inputs
	var f diffFlags
	in.registerMode(fs)
	in.registerBudget(fs)
	in.registerEnforce(fs)
	f.harmless = registerHarmless(fs)
	fs.IntVar(&f.n, "n", diff.MinRequests, "also compare `N` generated requests; the default depends on what is undecided (0: compare only the given requests)")
	fs.Uint64Var(&f.seed, "seed", 1, "random `SEED` for the generated requests")
	fs.IntVar(&f.most, "max", 10, "show at most `N` kinds of difference, unreached routes and skipped lines (0: all)")
	fs.StringVar(&f.urls, "urls", "", "also compare the URLs in `FILE`, one per line (-: standard input)")
	fs.StringVar(&f.log, "log", "", "also replay the access log `FILE`, in common or combined format (-: standard input)")
	fs.Var(&f.hosts, "host", "`HOST` of the paths in the access log or URL list (repeatable)")
	fs.StringVar(&f.scheme, "scheme", "https", "`SCHEME` of the paths in the access log or URL list")
	fs.StringVar(&f.method, "X", "GET", "HTTP `METHOD` for the given URLs")
	fs.Var(&f.headers, "H", "add the header `'NAME: VALUE'` to the given requests (repeatable)")
	fs.IntVar(&f.listenPort, "listen-port", 0, "listener `PORT` that receives the requests")
	fs.BoolVar(&f.requireProof, "require-proof", true, "also exit with 1 if the verdict is undecided, except with -n 0")
	fs.BoolVar(&f.converted, "converted", false, "the second side has HTTPRoutes that were converted from the first: allow what convert -verify allows")
	fs.Var(&f.target, "target", "like -converted, for routes that were converted for this `IMPLEMENTATION`: "+strings.Join(convert.Targets(), ", "))
	fs.BoolVar(&f.mergeClasses, "merge-classes", false, "like -converted, for routes of several ingress classes that were put on one Gateway")
	fs.BoolVar(&f.asJSON, "json", false, "write JSON")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) < 2 {
		return 0, errors.New("expected two manifest files or folders, or two files of rules or entries")
	}
	isSet := make(map[string]bool)
	fs.Visit(func(set *flag.Flag) { isSet[set.Name] = true })
	f.requireProof = f.requireProof && (f.n != 0 || isSet["require-proof"]) // -n 0 turns the default off
	request, err := f.check()
	if err != nil {
		return 0, err
	}
	f.converted = f.converted || f.target != "" || f.mergeClasses
	if f.converted {
		in.mode, in.enforce = "compat", in.enforce || f.target != ""
	}
	defer saveMemory(30)() // it holds two configurations
	var sides [2]*engine.Config
	for i := range sides {
		sides[i], err = loadSide(env, in, rest[i])
		if err != nil {
			return 0, err
		}
	}
	c := &comparison{diffFlags: &f, env: env, sides: sides, names: [2]string(rest), request: request}
	if err := c.prepare(&in); err != nil {
		return 0, err
	}
	if in.mode == "" {
		if err := c.prepareCompat(&in); err != nil {
			return 0, err
		}
	}
	if err := c.given(rest[2:]); err != nil {
		return 0, err
	}
	n := 0
	if isSet["n"] {
		n = f.n
	}
	if err := c.finishCompat(n); err != nil {
		return 0, err
	}
	if err := c.finish(n); err != nil {
		return 0, err
	}
	if err := c.write(); err != nil || c.Different == 0 && (c.Proved() || !f.requireProof) {
		return exitOK, err
	}
	return exitFound, nil
}

// prepare says what cannot be compared, and gets c ready for requests.
func (c *comparison) prepare(in *inputs) error {
	for i, side := range c.sides {
		if i == 0 || c.names[1] != c.names[0] {
			c.missing[i] = c.mention(c.env, c.names[i], side)
		}
	}
	for i, side := range c.sides {
		if side.RewritesOnly && (side.Rules == nil || c.sides[1-i].Rules == nil) {
			say(c.env.stderr, "%s has only rewrites, so backends, redirects and headers are not compared", c.names[i])
		}
	}
	return c.divide(in)
}

// finish compares all but the given requests, and sets the Result. It generates n requests, or enough if n is 0.
func (c *comparison) finish(n int) error {
	if c.n > 0 {
		if err := cmp.Or(c.all(n), c.behindGuards(n)); err != nil {
			return err
		}
	}
	for _, d := range c.parts {
		d.CompareListeners(c.listenPort)
		d.Harmless = *c.harmless
		d.CompareInput(c.listenPort)
	}
	c.parts.CompareObjects(c.sides[0], c.sides[1])
	if c.conversion != nil {
		c.conversion.Remark()
	}
	for i, objects := range c.missing {
		c.parts.AddUnread(c.names[i], objects)
	}
	c.Result = c.parts.Total()
	return nil
}

// divide sets the parts of c.
func (c *comparison) divide(in *inputs) error {
	a, b := c.sides[0], c.sides[1]
	if !c.converted {
		c.parts = diff.ByAddress(a, b, c.listenPort, *c.harmless)
		return nil
	}
	if a.Objects == nil || b.Objects == nil || len(b.Objects.HTTPRoutes) == 0 {
		return errors.New("-converted and -target compare manifests with the HTTPRoutes that they became: name the source first, and then the output of convert -to httproute")
	}
	read, err := in.options()
	if err == nil {
		c.conversion, c.parts, err = convert.Against(a, b, read, c.target, c.mergeClasses)
	}
	return err
}

// loadSide loads manifests, a rule file, or what convert -to bfe-data writes.
func loadSide(env *environment, in inputs, name string) (*engine.Config, error) {
	if !isRewriteData(name) {
		in.files = list{name}
		return in.load(env)
	}
	data, err := readFile(env, name)
	if err != nil {
		return nil, err
	}
	c := engine.LoadRewrites(data)
	for _, p := range c.Problems {
		if p.Severity == ingress.Error {
			return nil, fmt.Errorf("%s: %w", name, p)
		}
	}
	return c, nil
}

var rewriteData = regexp.MustCompile(`^\s*\{\s*"(Version|Config)"`)

// isRewriteData looks at the beginning of a regular file. A pipe would lose it.
func isRewriteData(name string) bool {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, 256))
	return err == nil && rewriteData.Match(head)
}

// mention reports the objects of a side that are not compared and the listeners and
// ports that were guessed, and counts its other faults. It returns the objects whose routes
// were not all read, with "" for a file.
func (f *diffFlags) mention(env *environment, name string, c *engine.Config) (missing []string) {
	if c.RewritesOnly && c.Rules == nil {
		for _, p := range first(c.Problems, f.most) {
			say(env.stderr, "%s: %v", name, p)
		}
		if slices.ContainsFunc(c.Problems, func(p ingress.Problem) bool { return p.Severity != ingress.Note }) {
			return []string{""}
		}
		return nil
	}
	found := lint.Run(c)
	n := lint.Faults(found)
	if slices.ContainsFunc(found, func(d lint.Diagnostic) bool { return d.Code == string(gateway.CodeInferred) }) {
		say(env.stderr, "%s lacks the Gateway of some routes, so their listeners are inferred: run readdress lint for details", name)
	}
	if i := slices.IndexFunc(found, func(d lint.Diagnostic) bool { return d.Code == string(ingress.CodeUnresolvedPort) }); i >= 0 {
		say(env.stderr, "%v: the number of a named port is not known, so backends may only seem to differ or agree: provide the Service", found[i].At)
	}
	if len(c.Refusals) > 0 {
		say(env.stderr, "the gateway would refuse %s, because a guard may be lost, so it is compared as its own controllers would serve it", name)
	}
	for _, d := range lint.Dropped(c) {
		missing = append(missing, d.Owner)
	}
	for _, d := range found {
		if d.Unread() {
			missing = append(missing, d.Owner)
			say(env.stderr, "%v: not compared: %s", d.At, d.Message())
		}
	}
	if n > 0 && !f.asJSON {
		say(env.stderr, "%s has %s: run readdress lint for details", name, count(n, "error or warning", "errors and warnings"))
	}
	return missing
}

// say writes a line for people. It is used where an error cannot be reported, or
// where a later write would fail too.
func say(w io.Writer, format string, args ...any) {
	_ = term.NewPrinter(w).Line(0, 4, term.Span{Text: fmt.Sprintf(format, args...)})
}

// first returns the first n items, or all if n is 0.
func first[T any](items []T, n int) []T {
	if n > 0 && len(items) > n {
		return items[:n]
	}
	return items
}

// check reports flags that cannot be obeyed. It returns what the requests have in
// common.
func (f *diffFlags) check() (engine.Request, error) {
	request, err := requestOf(f.method, f.headers, f.listenPort)
	switch {
	case err != nil:
		return request, err
	case f.n < 0:
		return request, fmt.Errorf("-n %d: write 0 or more", f.n)
	case f.n == 0 && f.requireProof:
		return request, errors.New("-n 0 compares only the given requests, which proves nothing: leave out -n or -require-proof")
	case f.most < 0:
		return request, fmt.Errorf("-max %d: write 0 for all, or more", f.most)
	case f.scheme != "http" && f.scheme != "https":
		return request, fmt.Errorf("-scheme %q: write http or https", f.scheme)
	case f.log == "-" && f.urls == "-":
		return request, errors.New("standard input can be read once: name a file for -urls or -log")
	case f.log != "" && len(f.hosts) == 0:
		return request, errors.New("-log requires -host, because access logs do not record the host")
	}
	for _, host := range f.hosts {
		if err := engine.CheckHost(host); err != nil {
			return request, fmt.Errorf("-host: %w", err)
		}
	}
	return request, nil
}

// count returns a number and its noun.
func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
