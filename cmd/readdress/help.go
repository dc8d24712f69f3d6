package main

// The help and version commands.

import (
	"errors"
	"flag"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
)

func runHelp(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) == 0 {
		return env.print(usage())
	}
	c, err := findCommand(rest[0])
	if err != nil {
		return 0, err
	}
	return env.print(c.help())
}

func usage() string {
	var b strings.Builder
	b.WriteString("usage: readdress COMMAND …\n\n")
	for _, c := range commands() {
		fmt.Fprintf(&b, "  %-11s %s\n", c.name, c.what)
	}
	b.WriteString("\nRun \"readdress help COMMAND\" for its flags and an example.\n")
	return b.String()
}

func (c command) help() string {
	line := func(args string) string { return strings.TrimSpace("readdress " + c.name + " " + args) }
	text := fmt.Sprintf("usage: %s\n\n%s%s.\n\nExample:\n  %s\n", line(c.args), strings.ToUpper(c.what[:1]), c.what[1:], line(c.example))
	var flags strings.Builder
	fs := c.flags()
	fs.SetOutput(&flags)
	fs.PrintDefaults()
	if flags.Len() > 0 {
		text += "\nFlags, before or after the arguments:\n" + flags.String()
	}
	return text
}

func runVersion(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) > 0 {
		return 0, errors.New("version takes no arguments")
	}
	return env.print(fmt.Sprintf("readdress %s %s %s/%s\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH))
}

// version returns the tag or pseudo-version that the go command recorded.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}
