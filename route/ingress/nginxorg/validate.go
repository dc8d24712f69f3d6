package nginxorg

// The controller validates an Ingress as a whole. If that fails it ignores the Ingress,
// and the next one gets the host.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// tuning has the syntax of the annotations that are validated, but have no effect here.
var tuning = []struct {
	names  string
	syntax *regexp.Regexp
	want   string
}{
	{"proxy-buffering use-cluster-ip", regexp.MustCompile(`^([01tTfF]|true|True|TRUE|false|False|FALSE)$`), `"true" or "false"`},
	{"keepalive max-conns max-fails", regexp.MustCompile(`^\d+$`), "a number"},
	{"fail-timeout", regexp.MustCompile(`^(\d+(ms|[yMwdhms])? *)+$`), duration.Want},
	{"proxy-buffers", regexp.MustCompile(`^\d+ +\d+[kKmMgG]?$`), "a number and a size, such as 8 4k"},
	{"client-body-buffer-size proxy-buffer-size proxy-busy-buffers-size proxy-max-temp-file-size upstream-zone-size",
		regexp.MustCompile(`^\d+[kKmMgG]?$`), "a size such as 4k"},
	{"lb-method", regexp.MustCompile(`^(round_robin|least_conn|ip_hash|(hash|random|least_time)\b.*)$`), "a method such as least_conn"},
}

// read applies the annotations, and reports an Ingress that the controller rejects.
func (o *object) read() {
	first := len(o.Out.Problems)
	o.Apply(o)
	for _, t := range tuning {
		for name := range strings.FieldsSeq(t.names) {
			key := prefixes[0] + name
			if text, ok := o.in.Annotations[key]; ok && !o.Handles(name) && !t.syntax.MatchString(strings.TrimSpace(text)) {
				o.Warn(CodeValue, rewrite.Origin{Key: key}, "%.64q is invalid, so the controller rejects the Ingress: write %s", text, t.want)
			}
		}
	}
	isInvalid := func(p ingress.Problem) bool {
		return p.Code == CodeValue && !strings.HasPrefix(p.Origin.Key, dialect.ConfigPrefix)
	}
	if i := slices.IndexFunc(o.Out.Problems[first:], isInvalid); i >= 0 && o.opts.RefuseLikeController && o.Outcome < class.Omitted {
		o.Fail(class.Route, CodeValue, o.Out.Problems[first+i].Origin, "the controller rejects the whole Ingress for this value: correct it")
	}
	if len(o.in.Rules) == 0 && o.in.Default != nil {
		o.reject("the controller rejects an Ingress without rules: add a rule for each host")
	}
	seen := make(map[string]bool, len(o.in.Rules))
	for _, rule := range o.in.Rules {
		if seen[rule.Host] {
			o.reject("the controller rejects an Ingress that has the host %.64q twice: put its paths in one rule", rule.Host)
			break
		}
		seen[rule.Host] = true
	}
}

func (o *object) reject(format string, args ...any) {
	if at := (rewrite.Origin{Key: "rules"}); o.opts.RefuseLikeController {
		o.Fail(class.Route, CodeHost, at, format, args...)
	} else {
		o.Warn(CodeHost, at, format, args...)
	}
}
