package dialect

import (
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// ForEnvoy returns the expression of a path as Envoy needs it. Envoy matches the path as it was
// sent, so a space or a letter such as ü has to be written as its escapes.
func ForEnvoy(expression string) string {
	if !strings.ContainsFunc(expression, func(r rune) bool { return r == ' ' || r > unicode.MaxASCII }) {
		return expression
	}
	return regex.EscapedText(expression)
}

// WarnUnlessForEnvoy warns if an expression matches paths here that it misses in Envoy.
func (r *Report) WarnUnlessForEnvoy(code ingress.Code, at rewrite.Origin, expression string) {
	if escaped := ForEnvoy(expression); escaped != expression {
		r.Warn(code, at, "%.64q also matches the escapes of its characters here, but not in Envoy: write %.256s", expression, escaped)
	}
}
