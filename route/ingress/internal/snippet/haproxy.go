package snippet

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/class"
)

// HAProxy returns the directives of an HAProxy snippet, one for each line that
// has a word. bad is the offset of a quote that its line does not close, or -1.
func HAProxy(text string) (list []Directive, bad int) {
	offset := 0
	for line := range strings.Lines(text) {
		words, bad := haproxyWords(line)
		if bad >= 0 {
			return list, offset + bad
		}
		if len(words) > 0 {
			indent := len(line) - len(strings.TrimLeft(line, haproxySpace))
			list = append(list, Directive{Name: words[0], Args: words[1:], Offset: offset + indent})
		}
		offset += len(line)
	}
	return list, -1
}

const haproxySpace = " \t\r\n"

// haproxyWords splits a line into words and removes their quoting. Escapes of
// other bytes, such as \x41, stay as they are written.
func haproxyWords(line string) (words []string, bad int) {
	var word []byte
	var quote byte
	inWord, opened := false, -1
	for i := 0; i < len(line) && (quote != 0 || line[i] != '#'); i++ {
		switch c := line[i]; {
		case c == '\\' && quote != '\'' && i+1 < len(line) && strings.IndexByte(` #\'"`, line[i+1]) >= 0:
			i++
			word, inWord = append(word, line[i]), true
		case quote != 0 && c == quote:
			quote, opened = 0, -1
		case quote == 0 && (c == '"' || c == '\''):
			quote, opened, inWord = c, i, true
		case quote != 0 || strings.IndexByte(haproxySpace, c) < 0:
			word, inWord = append(word, c), true
		case inWord:
			words, word, inWord = append(words, string(word)), word[:0], false
		}
	}
	if inWord {
		words = append(words, string(word))
	}
	return words, opened
}

// The classes of directives by their first word, by the word after "option", and
// by the action of a rule such as http-request.
var (
	haproxyKeywords = byName(map[class.Class]string{
		class.Harmless: `acl stick-table balance hash-type hash-balance-factor default-server http-reuse timeout
			retries retry-on fullconn compression http-check tcp-check log log-tag description`,
		class.Header: `http-send-name-header`,
		class.Split:  `stick cookie dynamic-cookie-key`,
		class.Extra:  `errorfile errorfiles errorloc errorloc302 errorloc303 http-error`,
		class.Answer: `server server-template use-server use_backend`,
	})
	haproxyOptions = byName(map[class.Class]string{
		class.Harmless: `httpchk tcp-check ssl-hello-chk log-health-checks redispatch abortonclose allbackups
			http-keep-alive http-server-close httpclose http-buffer-request http-no-delay
			http-pretend-keepalive prefer-last-server tcpka srvtcpka httplog dontlognull`,
		class.Header: `forwardfor forwarded originalto`,
	})
	haproxyActions = byName(map[class.Class]string{
		class.Harmless: `track-sc0 track-sc1 track-sc2 set-log-level set-timeout set-var set-var-fmt unset-var
			capture inspect-delay`,
		class.Header:   `set-header add-header del-header replace-header replace-value`,
		class.Redirect: `redirect`,
		class.Extra:    `cache-use cache-store`,
		class.Rewrite:  `set-path set-pathq set-query set-uri set-method replace-path replace-pathq replace-uri`,
		class.Answer:   `return`,
	})
)

// HAProxyClass returns the class of an HAProxy directive.
func HAProxyClass(d Directive) class.Class {
	words := [3]string{d.Name}
	copy(words[1:], d.Args)
	action := func(word string) class.Class {
		name, _, _ := strings.Cut(word, "(") // as in set-var(txn.x)
		return haproxyActions[name]
	}
	c := haproxyKeywords[d.Name]
	switch {
	case d.Name == "option":
		c = haproxyOptions[words[1]]
	case d.Name == "no" && words[1] == "option":
		c = haproxyOptions[words[2]]
	case d.Name == "default-server" && slices.Contains(d.Args, "ssl"):
		c = class.Backend
	case d.Name == "tcp-request" && words[1] == "content":
		c = action(words[2])
	case d.Name == "http-request" && action(words[1]) == class.Header && isHost(words[2]):
		c = class.Rewrite
	case d.Name == "http-request", d.Name == "http-response", d.Name == "http-after-response", d.Name == "tcp-request":
		c = action(words[1])
	}
	// A conditional redirect is how clients are sent to a login page.
	if c == "" || c == class.Redirect && words[2] != "scheme" && isConditional(d) {
		return class.Guard
	}
	return c
}

func isConditional(d Directive) bool {
	return slices.Contains(d.Args, "if") || slices.Contains(d.Args, "unless")
}

// HAProxyRejects reports whether a directive may keep clients out. A rule that answers by
// itself counts, since it can answer 403.
func HAProxyRejects(d Directive) bool {
	c := HAProxyClass(d)
	return c == class.Guard || c == class.Answer && (slices.Contains(d.Args, "return") || isConditional(d))
}

// HAProxyGuards reports whether an HAProxy snippet may keep clients out.
func HAProxyGuards(text string) bool {
	list, bad := HAProxy(text)
	return bad >= 0 || slices.ContainsFunc(list, HAProxyRejects)
}
