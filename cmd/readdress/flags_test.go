package main

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
)

var (
	goOption = regexp.MustCompile(`(Options|\bCluster|\bProblem|\bInput|\brewrite)\.[A-Z]|\b(Handled|AllowedHosts|RedirectHosts)\b`)
	flagName = regexp.MustCompile(` -([a-z][-a-z]+)`)
)

// TestMessagesNameFlags checks every string in the library, so it also covers
// messages that no other test provokes.
func TestMessagesNameFlags(t *testing.T) {
	check := func(place, text string) {
		assert.NotRegexp(t, goOption, text, "%s: add a row to internal/codes/flags.go", place)
		for _, m := range flagName.FindAllStringSubmatch(text, -1) {
			declares := func(c command) bool { return c.flags().Lookup(m[1]) != nil }
			assert.True(t, slices.ContainsFunc(commands(), declares), "%s: there is no flag -%s", place, m[1])
		}
	}
	for _, c := range listedCodes(t) {
		check(c.Name, c.Meaning+" "+c.Fix)
	}
	found := 0
	for _, dir := range []string{"annotation", "rewrite", "route", "split", "visibility"} {
		require.NoError(t, filepath.WalkDir(filepath.Join(root, dir), func(file string, _ fs.DirEntry, err error) error {
			if name := filepath.Base(file); name == "sitehttp" || name == "guard" {
				return fs.SkipDir // the tool serves no requests, so it does not link these
			}
			for _, text := range messagesIn(t, file) {
				if goOption.MatchString(text) {
					check(file, codes.NameFlags(text))
					found++
				}
			}
			return err
		}))
	}
	assert.NotZero(t, found, "the library itself names its options")
}

// messagesIn returns the strings of a Go file that the tool may print: those of
// several words, outside tests and the Doc fields of annotation tables.
func messagesIn(t *testing.T, file string) (messages []string) {
	if filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") || strings.HasSuffix(filepath.Dir(file), "test") {
		return nil
	}
	source, err := os.ReadFile(file)
	require.NoError(t, err)
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile(file, -1, len(source)), source, nil, 0)
	for field := ""; ; {
		switch _, kind, literal := s.Scan(); {
		case kind == token.EOF:
			return messages
		case kind == token.IDENT:
			field = literal
		case kind == token.STRING && field != "Doc" && strings.Contains(literal, " "):
			text, err := strconv.Unquote(literal)
			require.NoError(t, err)
			messages = append(messages, text)
		}
	}
}

func TestNameFlagsKeepsQuotedText(t *testing.T) {
	assert.Equal(t, `"\" in Options.Handled": list it with -handled`, codes.NameFlags(`"\" in Options.Handled": list it in Options.Handled`))
}
