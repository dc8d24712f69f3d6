package bfe

// The commands of mod_rewrite. BFE takes paths decoded and queries as they are
// sent; package rewrite takes them the other way round.

import (
	"fmt"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// A command is an action of mod_rewrite.
type command struct {
	name        string
	op          rewrite.Op
	params      int                          // how many BFE requires, or anyNumber
	write, read func(string) (string, error) // convert one parameter
	action      func(args ...string) rewrite.Action
}

const anyNumber = -1

var commands = []command{
	{"HOST_SET", rewrite.OpSetHost, 1, hostname.Parse, readHost, unary(rewrite.SetHost)},
	{"HOST_SET_FROM_PATH_PREFIX", rewrite.OpHostFromPathPrefix, 0, nil, nil, func(...string) rewrite.Action { return rewrite.HostFromPathPrefix() }},
	{"PATH_SET", rewrite.OpSetPath, 1, writePath, readPath, unary(rewrite.SetPath)},
	{"PATH_PREFIX_ADD", rewrite.OpAddPathPrefix, 1, writeAdd, readAdd, unary(rewrite.AddPathPrefix)},
	{"PATH_PREFIX_TRIM", rewrite.OpTrimPathText, 1, writeTrim, readPath, rewrite.TrimPathText},
	{"QUERY_ADD", rewrite.OpAddQuery, 2, writeQuery, readQuery, binary(rewrite.AddQuery)},
	{"QUERY_RENAME", rewrite.OpRenameQuery, 2, writeQuery, readQuery, binary(rewrite.RenameQuery)},
	{"QUERY_DEL", rewrite.OpDeleteQuery, anyNumber, plainName, plainName, rewrite.DeleteQuery},
	{"QUERY_DEL_ALL_EXCEPT", rewrite.OpKeepQuery, anyNumber, plainName, plainName, rewrite.KeepQuery},
}

func unary(f func(string) rewrite.Action) func(...string) rewrite.Action {
	return func(args ...string) rewrite.Action { return f(args[0]) }
}

func binary(f func(string, string) rewrite.Action) func(...string) rewrite.Action {
	return func(args ...string) rewrite.Action { return f(args[0], args[1]) }
}

// commandNamed finds a command in any letter case, or by the name with RAW_ that
// the query commands once had.
func commandNamed(name string) (*command, error) {
	upper := strings.Replace(strings.ToUpper(name), "RAW_QUERY_", "QUERY_", 1)
	var names []string
	for i, c := range commands {
		if c.name == upper {
			return &commands[i], nil
		}
		names = append(names, c.name)
	}
	return nil, fmt.Errorf("%s is not a command of mod_rewrite: write one of %s", quote(name), strings.Join(names, ", "))
}

func readHost(host string) (string, error)    { return host, nil }
func readPath(decoded string) (string, error) { return encodePath(decoded), nil }

// writePath decodes a path, unless escaping it again would give another one.
func writePath(path string) (string, error) {
	text := string(escape.AppendPath(nil, path))
	decoded, err := url.PathUnescape(text)
	if err != nil || string(escape.AppendPath(nil, encodePath(decoded))) != text {
		return "", fmt.Errorf("BFE decodes %s to %s, which is another path: remove the escape", quote(path), quote(decoded))
	}
	return decoded, checkUTF8(decoded)
}

// writeTrim decodes a prefix that is only compared, so its spelling does not matter.
func writeTrim(path string) (string, error) { return writePath(export.Canonical(path)) }

// writeAdd adds the final slash, which BFE does not insert.
func writeAdd(prefix string) (string, error) {
	return writePath(strings.TrimSuffix("/"+strings.Trim(prefix, "/"), "/") + "/")
}

// readAdd drops the final slash, which AddPathPrefix inserts, and adds the
// leading one, which BFE inserts.
func readAdd(decoded string) (string, error) {
	if strings.Contains(decoded, "//") {
		return "", fmt.Errorf("%s has an empty segment, which is unsupported: write one slash", quote(decoded))
	}
	return readPath("/" + strings.Trim(decoded, "/"))
}

// checkUTF8 refuses what JSON cannot hold.
func checkUTF8(s string) error {
	if !utf8.ValidString(s) {
		return fmt.Errorf("%s is not UTF-8", quote(s))
	}
	return nil
}

// encodePath escapes the bytes of a decoded path that would not stand for
// themselves. Package rewrite escapes the rest.
func encodePath(path string) string {
	var b []byte
	for _, c := range []byte(path) {
		if c == '%' || c == '?' || c == '#' || isControl(rune(c)) {
			b = escape.Append(b, c)
		} else {
			b = append(b, c)
		}
	}
	return string(b)
}

func writeQuery(text string) (string, error) { return string(escape.AppendQuery(nil, text)), nil }

// readQuery decodes what BFE puts into the query unchanged.
func readQuery(raw string) (string, error) {
	if i := strings.IndexFunc(raw, func(r rune) bool { return strings.ContainsRune("&;# ", r) || isControl(r) }); i >= 0 {
		return "", fmt.Errorf("%q in %s would not stay in the parameter: write it as %%HH", raw[i:i+1], quote(raw))
	}
	text, err := url.QueryUnescape(raw)
	if err != nil {
		return "", fmt.Errorf("%s has a %% without two hexadecimal digits: write %%25", quote(raw))
	}
	return text, checkUTF8(text)
}

func needsEscapes(name string) bool { return len(escape.AppendQuery(nil, name)) != len(name) }

// plainName accepts the name of a query parameter that has only one spelling.
func plainName(name string) (string, error) {
	if needsEscapes(name) {
		return "", fmt.Errorf("parameter %s cannot be named: it needs escapes, and BFE compares the query as it is sent", quote(name))
	}
	return name, nil
}
