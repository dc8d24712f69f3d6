package main

// Inputs: the flags that name manifests, and how they are read.

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/internal/document"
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
	wording engine.Wording
}

func (in *inputs) register(fs *flag.FlagSet) {
	fs.Var(&in.files, "f", "read manifests from a `FILE` or folder (-: standard input; repeatable)")
	in.registerMode(fs)
}

// registerMode registers what can be said about manifests beside their names.
func (in *inputs) registerMode(fs *flag.FlagSet) {
	in.wording = engine.Flags.Without(ingress.OptionEnforce)
	fs.StringVar(&in.mode, "mode", "strict", "`MODE`: strict follows the Kubernetes rules, compat reproduces each controller's quirks")
	fs.Var(&in.classes, "class", "map an ingress class to a dialect, as `NAME=DIALECT` (repeatable)")
	fs.Var(&in.configs, "configmap", "select a controller's ConfigMap, as `DIALECT=NAME` (repeatable; default: by its usual name)")
	fs.Var(&in.handled, "handled", "assume that the proxy implements the annotation, field or middleware kind `NAME` (repeatable)")
	fs.Var(&in.hosts, "allow-host", "allow rewrites and redirects to take `HOST` or *.suffix from the request (repeatable)")
}

// registerEnforce is for the commands that say what a proxy does with the manifests.
func (in *inputs) registerEnforce(fs *flag.FlagSet) {
	in.wording = engine.Flags
	fs.BoolVar(&in.enforce, "enforce", false, "assume that the proxy enforces source ranges, logins and limits, as package guard does")
}

func (in *inputs) options() (*engine.Options, error) {
	opts := &engine.Options{Hosts: in.hosts, Handled: in.handled, Enforce: in.enforce, Wording: in.wording, ConfigMaps: make(map[string]string)}
	var err error
	if opts.Compat, err = engine.ParseMode(in.mode); err != nil {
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

// load reads the files and compiles what they say.
func (in *inputs) load(env *environment) (*engine.Config, error) {
	if len(in.files) == 0 {
		return nil, errors.New("there are no manifests: name them with -f FILE")
	}
	return in.loadAny(env)
}

// loadAny is load for a command that can do without manifests.
func (in *inputs) loadAny(env *environment) (*engine.Config, error) {
	opts, err := in.options()
	if err != nil {
		return nil, err
	}
	defer showLoading(env, in.files)()
	set, err := read(env, in.files)
	if err != nil {
		return nil, err
	}
	return engine.Load(set, opts)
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

// read reads files and folders, each file once. The error joins what is wrong
// with each.
func read(env *environment, names []string) (*manifests.Set, error) {
	set := new(manifests.Set)
	var errs []error
	for _, name := range names {
		errs = append(errs, readInto(set, env, name))
	}
	return set, errors.Join(errs...)
}

func readInto(set *manifests.Set, env *environment, name string) error {
	if name != "-" && name != "" {
		return set.ReadPath(name)
	}
	in, _, err := open(env, name)
	if err != nil {
		return err
	}
	defer in.Close()
	return set.Read(name, in)
}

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
