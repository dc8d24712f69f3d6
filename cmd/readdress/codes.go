package main

// The codes command lists and explains diagnostic codes.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
)

func runCodes(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	asJSON := fs.Bool("json", false, "print JSON: a list, or one object if CODE is given")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) > 1 {
		return 0, errors.New("too many arguments: give one code, or none to list them all")
	}
	all, err := codes.All()
	if err != nil {
		return 0, err
	}
	if len(rest) == 0 {
		if *asJSON {
			return exitOK, writeJSON(env, all)
		}
		return exitOK, listCodes(env.stdout, all)
	}
	code, err := codes.Find(all, rest[0])
	if err != nil {
		return 0, err
	}
	if *asJSON {
		return exitOK, writeJSON(env, code)
	}
	return exitOK, describeCode(env.stdout, code)
}

func listCodes(w io.Writer, all []codes.Code) error {
	width := 0
	for _, c := range all {
		width = max(width, len(c.Name)+2)
	}
	p := term.NewPrinter(w)
	for _, c := range all {
		padding := strings.Repeat(" ", width-len(c.Name))
		err := p.Line(0, min(width, p.Width()/2), term.Span{Text: c.Name, Style: term.Bold}, term.Span{Text: padding + c.Summary()})
		if err != nil {
			return err
		}
	}
	return nil
}

func describeCode(w io.Writer, c codes.Code) error {
	p := term.NewPrinter(w)
	for _, field := range []struct{ label, text string }{
		{"code", c.Name},
		{"meaning", c.Meaning},
		{"fix", c.Fix},
		{"in Go", strings.Join(c.Constants, ", ")},
		{"example", c.Example.Command},
	} {
		if field.text == "" {
			continue
		}
		label := fmt.Sprintf("%-9s", field.label)
		if err := p.Line(0, len(label), term.Span{Text: label, Style: term.Bold}, term.Span{Text: field.text}); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, "\n"+c.Example.Input) // not wrapped or indented, so that it can be copied
	return err
}
