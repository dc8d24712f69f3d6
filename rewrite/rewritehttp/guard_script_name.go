package rewritehttp

// The headers whose value some backends cut from the path, so that /static/admin becomes /admin.

import (
	"net/http"
	"slices"
	"strings"
)

const (
	scriptName  = "SCRIPT_NAME"   // which gunicorn reads, with an underscore only
	xScriptName = "X-Script-Name" // which pgAdmin, Radicale and other WSGI applications read, in any spelling
)

func findScriptNames(header http.Header) (hasScriptName, hasXScriptName bool) {
	for name := range header {
		switch len(name) {
		case len(scriptName):
			hasScriptName = hasScriptName || strings.EqualFold(name, scriptName)
		case len(xScriptName):
			hasXScriptName = hasXScriptName || isAliasOf(name, xScriptName)
		}
	}
	return hasScriptName, hasXScriptName
}

// xScriptNameContains reports whether any value of that header contains the segment. A server joins
// several values with commas, so only what follows the segment's last comma has to be in one of them.
func xScriptNameContains(header http.Header, segment string) bool {
	ending := segment[strings.LastIndexByte(segment, ',')+1:]
	containsEnding := func(value string) bool { return strings.Contains(value, ending) }
	for name, values := range header {
		if isAliasOf(name, xScriptName) && slices.ContainsFunc(values, containsEnding) {
			return true
		}
	}
	return false
}
