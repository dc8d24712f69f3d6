package main

// The completion command describes the commands and their flags to a shell.

import (
	"errors"
	"flag"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/cmd/readdress/internal/complete"
	"github.com/readdress/readdress/cmd/readdress/internal/convert"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

func runCompletion(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) != 1 {
		return 0, errors.New("name one shell: " + strings.Join(complete.Shells(), ", "))
	}
	words, err := completionWords()
	if err != nil {
		return 0, err
	}
	var described []complete.Command
	for _, c := range commands() {
		args, listed := words[c.name]
		d := complete.Command{Name: c.name, Usage: c.what, Args: complete.Values{Words: args, Files: !listed}}
		c.flags().VisitAll(func(f *flag.Flag) {
			placeholder, usage := flag.UnquoteUsage(f)
			option := complete.Flag{Name: "-" + f.Name, Usage: usage}
			if placeholder != "" {
				option.Value = &complete.Values{Words: words[option.Name], Files: placeholder == "FILE"}
			}
			d.Flags = append(d.Flags, option)
		})
		described = append(described, d)
	}
	script, err := complete.Script(rest[0], described)
	if err != nil {
		return 0, err
	}
	return env.print(script)
}

// completionWords returns what may follow a flag or a command. Commands that are
// not listed take files.
func completionWords() (map[string][]string, error) {
	all, err := codes.All()
	var codeNames []string
	for _, c := range all {
		codeNames = append(codeNames, c.Name)
	}
	return map[string][]string{
		"batch":       nil,
		"codes":       codeNames,
		"completion":  complete.Shells(),
		"help":        commandNames(),
		"version":     nil,
		"-data-plane": engine.DataPlanes(),
		"-fail-on":    lintLevels,
		"-format":     lintFormats,
		"-ignore":     codeNames,
		"-mode":       {"strict", "compat"},
		"-scheme":     {"http", "https"},
		"-to":         convert.Forms(),
		"-target":     convert.Targets(),
	}, err
}
