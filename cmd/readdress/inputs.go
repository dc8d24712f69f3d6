package main

// Inputs: the flags that name manifests, and how they are read.

import (
	"bufio"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// inputs are the flags of the commands that read manifests.
type inputs struct {
	files   list
	mode    string
	classes list
	hosts   list
	handled list
	configs list
	enforce bool
	dropIn  bool
	budget  int
	wording engine.Wording
}

func (in *inputs) register(fs *flag.FlagSet) {
	fs.Var(&in.files, "f", "read manifests from a `FILE` or folder (-: standard input; repeatable)")
	in.registerMode(fs)
}

// registerMode registers what can be said about manifests beside their names.
func (in *inputs) registerMode(fs *flag.FlagSet) {
	in.wording = engine.Flags.Without(ingress.OptionEnforce, ingress.OptionGuard, ingress.OptionDropIn)
	fs.StringVar(&in.mode, "mode", "", "`MODE`: strict (the default) follows the Kubernetes rules, compat reproduces each controller's quirks")
	fs.Var(&in.classes, "class", "map an ingress class to a dialect, as `NAME=DIALECT` (repeatable)")
	fs.Var(&in.configs, "configmap", "select a controller's ConfigMap, as `DIALECT=NAME` (repeatable; default: by its usual name)")
	fs.Var(&in.handled, "handled", "assume that the proxy implements the annotation, field or middleware kind `NAME` (repeatable)")
	fs.Var(&in.hosts, "allow-host", "allow rewrites and redirects to take `HOST` or *.suffix from the request (repeatable)")
}

// registerBudget is for all commands but play, whose options travel in links that anybody can make.
func (in *inputs) registerBudget(fs *flag.FlagSet) {
	fs.IntVar(&in.budget, "route-budget", 0, "let the objects of a namespace multiply their paths to this many `ROUTES` (default 25000; -1: no limit)")
}

const enforceUsage = "assume that the proxy enforces source ranges, logins and limits, as package guard does"

// registerEnforce is for the commands that say what a proxy does with the manifests.
func (in *inputs) registerEnforce(fs *flag.FlagSet) {
	in.wording = engine.Flags
	fs.BoolVar(&in.enforce, "enforce", false, enforceUsage)
	fs.BoolVar(&in.dropIn, "drop-in", false, "assume that the proxy replaces ingress-nginx, with its defaults and ConfigMap; implies -enforce and -mode compat")
}

func (in *inputs) options() (*engine.Options, error) {
	opts := &engine.Options{
		Hosts:       in.hosts,
		Handled:     in.handled,
		Enforce:     in.enforce || in.dropIn,
		DropIn:      in.dropIn,
		Wording:     in.wording,
		ConfigMaps:  make(map[string]string),
		RouteBudget: in.budget,
	}
	if err := opts.SetMode(in.mode); err != nil {
		return nil, fmt.Errorf("-%w", err)
	}
	classes := make(map[string]string)
	for _, c := range in.classes {
		name, dialect, ok := strings.Cut(c, "=")
		if !ok || name == "" {
			return nil, fmt.Errorf("-class %q: write NAME=DIALECT, with one of %s", c, strings.Join(engine.Dialects(), ", "))
		}
		classes[name] = dialect
	}
	if err := opts.SetClasses(classes); err != nil {
		return nil, fmt.Errorf("-%w", err)
	}
	for _, c := range in.configs {
		dialect, name, ok := strings.Cut(c, "=")
		if !ok {
			return nil, fmt.Errorf("-configmap %q: write DIALECT=NAME or DIALECT=NAMESPACE/NAME", c)
		}
		opts.ConfigMaps[dialect] = name
	}
	for _, host := range in.hosts {
		if err := engine.CheckAllowed(host); err != nil {
			return nil, fmt.Errorf("-allow-host %w", err)
		}
	}
	return opts, nil
}

// load is like loadPartly, for a command whose result would be wrong without all routes.
// It fails if a file that may affect them was skipped, and names the other skipped files.
func (in *inputs) load(env *environment) (*engine.Config, error) {
	config, err := in.loadPartly(env)
	if err != nil {
		return nil, err
	}
	var notes, errs []error
	for _, p := range config.Set.Problems {
		switch skipped := (&manifests.Error{Position: p.Position, Detail: p.Detail}); {
		case p.Code != manifests.CodeUnreadable && p.Code != manifests.CodeUnrendered:
		case p.Severity == ingress.Note, errors.Is(p.Err, cause.ErrContraryRoute):
			notes = append(notes, skipped)
		default:
			errs = append(errs, skipped)
		}
	}
	for _, note := range firstFew(notes) {
		say(env.stderr, "%v", note)
	}
	return config, errors.Join(firstFew(errs)...)
}

// firstFew shortens a list about the files of a large repository.
func firstFew(list []error) []error {
	const most = 10
	if len(list) <= most {
		return list
	}
	return append(list[:most], fmt.Errorf("and %d more: run readdress lint -all to see them", len(list)-most))
}

// loadPartly compiles the files, which are manifests or one file of rules or entries.
// What cannot be read in a folder becomes a problem of the configuration.
func (in *inputs) loadPartly(env *environment) (*engine.Config, error) {
	if len(in.files) == 0 {
		return nil, errors.New("there are no manifests: name them with -f FILE")
	}
	config, lists, err := in.loadAll(env)
	switch {
	case err != nil || len(lists) == 0:
		return config, err
	case len(in.files) > 1:
		return nil, fmt.Errorf("%s, which runs alone: leave out the other files", lists[0].Describe())
	}
	return lists[0].Config()
}

// loadAll compiles the manifests together, and reads each file of rules or entries on its own.
// The error joins what is wrong with each file.
func (in *inputs) loadAll(env *environment) (config *engine.Config, lists []engine.ListFile, err error) {
	opts, err := in.options()
	if err != nil {
		return nil, nil, err
	}
	defer showLoading(env, in.files)()
	set := &manifests.Set{Survey: true}
	var errs []error
	for _, name := range in.files {
		file, err := readInput(env, name, set, opts)
		errs = append(errs, err)
		if err == nil && file != nil {
			lists = append(lists, file)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, nil, err
	}
	config, err = engine.Load(set, opts)
	return config, lists, err
}

// showLoading shows progress while files are loaded, but does not write over what
// the user types, or over a login prompt of the command that feeds the pipe.
func showLoading(env *environment, files []string) (stop func()) {
	if env.stdin != nil && slices.Contains(files, "-") {
		if term.IsTerminal(env.stdin) {
			return func() {}
		}
		in := bufio.NewReader(env.stdin)
		_, _ = in.Peek(1) // the next read meets the same error
		env.stdin = in
	}
	return term.Busy(env.stderr, "loading manifests")
}

// saveMemory trades a little time for a lower peak, because CI containers are short of memory.
// The heap may grow by percent over what is live.
func saveMemory(percent int) (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before := debug.SetGCPercent(percent)
	return func() { debug.SetGCPercent(before) }
}

// headSize is how much of a file tells rules and entries from manifests.
const headSize = 16 << 10

// readInput returns a file of rules or entries, or adds the manifests in a file or
// folder to set.
func readInput(env *environment, name string, set *manifests.Set, opts *engine.Options) (engine.ListFile, error) {
	file, _, err := open(env, name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, headSize))
	in := io.Reader(bytes.NewReader(head))
	if len(head) == headSize || err != nil { // a terminal reports the end only once; an error recurs
		in = io.MultiReader(in, file)
	}
	if format := engine.FormatOf(head, strings.EqualFold(filepath.Ext(name), ".json") || isEmptyList(head)); format != engine.Manifests {
		data, err := io.ReadAll(io.LimitReader(in, document.MaxSize+1))
		if err != nil {
			return nil, err
		}
		name = filepath.ToSlash(filepath.Clean(name))
		if format == engine.Entries {
			return engine.ReadEntries(name, data, opts)
		}
		return engine.ReadRules(name, data, opts)
	}
	if info, err := os.Stat(name); name != "-" && err == nil && (info.IsDir() || info.Mode().IsRegular()) {
		return nil, set.ReadPath(name) // which reads each file once
	}
	return nil, set.Read(name, in)
}

func isEmptyList(data []byte) bool { return string(bytes.TrimSpace(data)) == "[]" }

// readFile reads a file for package document, which rejects one that is too large.
func readFile(env *environment, name string) ([]byte, error) {
	in, _, err := open(env, name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(io.LimitReader(in, document.MaxSize+1))
}

// open opens a file, or standard input, and returns its size, 0 if that is not
// known.
func open(env *environment, name string) (io.ReadCloser, int64, error) {
	if name == "-" {
		in, err := env.takeStdin()
		return io.NopCloser(in), 0, err
	}
	if name == "" {
		return nil, 0, errors.New("the name of a file is empty: write one, or - for standard input")
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}
