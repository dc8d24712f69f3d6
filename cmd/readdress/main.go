package main

// The command line: which command, and what all of them have in common.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/internal/faults/names"
)

// Exit statuses.
const (
	exitOK       = 0
	exitFound    = 1 // what was looked for is there: faults, failures, differences
	exitUnusable = 2 // the input or the command line cannot be used
)

// A command is one of the words after "readdress".
type command struct {
	name, args, what string
	example          string // arguments, shown by -h
	// run declares its flags and calls parse before it does anything else.
	run func(env *environment, fs *flag.FlagSet, args []string) (exit int, err error)
}

func commands() []command {
	return []command{
		{"explain", "-f FILE… URL", "trace how a request is routed and rewritten",
			"-f shop.yaml https://shop.example/api/cart", runExplain},
		{"play", "[-f FILE…]", "try manifests and URLs in a browser",
			"-f shop.yaml", runPlay},
		{"lint", "-f FILE… [FILE…]", "report problems in manifests, rules and entries",
			"-keep-controller -fail-on error shop.yaml", runLint},
		{"test", "TABLE…", "check requests against expected results",
			"-min-coverage 80 table.yaml", runTest},
		{"diff", "A B [URL…]", "find requests that two configurations handle differently",
			"shop.yaml shop-gateway.yaml", runDiff},
		{"convert", "-to FORMAT -f FILE…", "convert manifests to another format",
			"-to httproute -gateway infra/edge -verify -f shop.yaml", runConvert},
		{"batch", "<QUERIES >ANSWERS", "answer JSON queries, one per line",
			`<<< '{"rules": [{"action": {"trimPathPrefix": "/api"}}], "url": "http://shop.example/api/cart"}'`, runBatch},
		{"codes", "[CODE]", "list the diagnostic codes, or explain one",
			"nginx-unknown", runCodes},
		{"completion", "bash|zsh|fish", "print a completion script for a shell",
			"fish > ~/.config/fish/completions/readdress.fish", runCompletion},
		{"version", "", "print the version", "", runVersion},
		{"help", "[COMMAND]", "list the commands, or describe one", "lint", runHelp},
	}
}

func commandNames() []string {
	var all []string
	for _, c := range commands() {
		all = append(all, c.name)
	}
	return all
}

func findCommand(name string) (command, error) {
	switch name {
	case "-h", "-help", "--help":
		name = "help"
	case "-version", "--version":
		name = "version"
	}
	if i := slices.Index(commandNames(), name); i >= 0 {
		return commands()[i], nil
	}
	if meant := names.Nearest(name, commandNames()); meant != "" {
		return command{}, fmt.Errorf("unknown command %q: did you mean %s?", name, meant)
	}
	return command{}, fmt.Errorf(`unknown command %q: run "readdress help" for the list`, name)
}

// flags returns the flags that the command declares.
func (c command) flags() *flag.FlagSet {
	fs := flag.NewFlagSet(c.name, flag.ContinueOnError)
	_, _ = c.run(&environment{}, fs, []string{"-h"}) // always flag.ErrHelp
	return fs
}

// An environment is what a command reads and writes.
type environment struct {
	stdin          io.Reader // nil: it was taken
	stdout, stderr io.Writer
}

// takeStdin returns standard input, for the first who asks: a second would find
// it empty, and take that for an answer.
func (env *environment) takeStdin() (io.Reader, error) {
	in := env.stdin
	env.stdin = nil
	if in == nil {
		return nil, errors.New("-: standard input can be read once: name a file instead of the second -")
	}
	return in, nil
}

// print ends a command whose whole result is text.
func (env *environment) print(text string) (exit int, err error) {
	_, err = io.WriteString(env.stdout, text)
	return exitOK, err
}

func main() {
	os.Exit(run(&environment{os.Stdin, os.Stdout, os.Stderr}, os.Args[1:]))
}

func run(env *environment, args []string) int {
	if len(args) == 0 {
		fmt.Fprint(env.stderr, usage())
		return exitUnusable
	}
	c, err := findCommand(args[0])
	if err != nil {
		fmt.Fprintln(env.stderr, "readdress:", err)
		return exitUnusable
	}
	exit, err := c.run(env, flag.NewFlagSet(c.name, flag.ContinueOnError), args[1:])
	if errors.Is(err, flag.ErrHelp) {
		exit, err = env.print(c.help())
	}
	if err == nil {
		return exit
	}
	prefix := "readdress " + c.name + ": "
	for _, one := range split(err) { // names of files may have line breaks
		fmt.Fprintln(env.stderr, prefix+term.Printable(one.Error()))
		prefix = ""
	}
	return exitUnusable
}

// split returns the errors that errors.Join has joined.
func split(err error) []error {
	joined, ok := err.(interface{ Unwrap() []error }) // not errors.As: what wraps a list says more
	if !ok {
		return []error{err}
	}
	var list []error
	for _, e := range joined.Unwrap() {
		list = append(list, split(e)...)
	}
	return list
}

// parse parses flags, also behind other arguments, and returns the latter.
func parse(fs *flag.FlagSet, args []string) ([]string, error) {
	fs.SetOutput(io.Discard) // run prints errors and help
	var rest []string
	for {
		if err := fs.Parse(args); errors.Is(err, flag.ErrHelp) {
			return nil, err
		} else if err != nil {
			return nil, flagError(fs, err)
		}
		if fs.NArg() == 0 {
			return rest, nil
		}
		parsed := args[:len(args)-fs.NArg()]
		args = fs.Args()
		if len(parsed) > 0 && parsed[len(parsed)-1] == "--" {
			return append(rest, args...), nil
		}
		rest, args = append(rest, args[0]), args[1:]
	}
}

// flagError adds a remedy to an error of package flag.
func flagError(fs *flag.FlagSet, err error) error {
	if name, ok := strings.CutPrefix(err.Error(), "flag provided but not defined: -"); ok {
		var known []string
		fs.VisitAll(func(f *flag.Flag) { known = append(known, f.Name) })
		if meant := names.Nearest(name, known); meant != "" {
			return fmt.Errorf("%w: did you mean -%s?", err, meant)
		}
	}
	return fmt.Errorf(`%w: run "readdress %s -h" for the flags`, err, fs.Name())
}

// checkChoice reports a value of a flag that is not one of its choices.
func checkChoice(name, value string, choices []string) error {
	if slices.Contains(choices, value) {
		return nil
	}
	last := len(choices) - 1
	return fmt.Errorf("%s %q is unknown: write %s or %s", name, value, strings.Join(choices[:last], ", "), choices[last])
}

// A list is a flag that may be given several times.
type list []string

func (l *list) String() string { return strings.Join(*l, ", ") }

func (l *list) Set(value string) error {
	*l = append(*l, value)
	return nil
}
