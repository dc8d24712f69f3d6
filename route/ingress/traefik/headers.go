package traefik

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// zeros are the values with which a field of the headers middleware does nothing.
var zeros = []string{"", "null", "false", "0", `""`, "[]", "{}"}

func headers(s step) {
	var config map[string]jsonread.Value
	if err := jsonread.Decode(s.config, &config); err != nil {
		s.fail(CodeMiddleware, "%v", err)
	}
	if slices.ContainsFunc(corsFields, func(field string) bool { return !slices.Contains(zeros, config[field].Raw) }) {
		cors(s)
	}
	for _, field := range slices.Sorted(maps.Keys(config)) {
		switch value := config[field]; {
		case slices.Contains(zeros, value.Raw), slices.Contains(corsFields, field):
		case field == "customRequestHeaders":
			s.request = append(s.request, s.headerOps(field, value)...)
		case field == "customResponseHeaders":
			s.response = append(s.headerOps(field, value), s.response...) // a response passes the first middleware last
		case field == "allowedHosts":
			s.Record(s.at, field, dialect.CanonicalJSON(value), false)
			s.unsupported(class.Guard, field, "headers")
		default:
			s.unsupported(class.Header, field, "headers")
		}
	}
}

// headerOps translates a map of custom headers. A request's Host becomes a rule.
func (s step) headerOps(field string, config jsonread.Value) (ops []ingress.HeaderOp) {
	var values map[string]string
	if err := jsonread.Decode(config, &values); err != nil {
		s.fail(CodeMiddleware, "%s: %v", field, err)
	}
	seen := make(map[string]bool)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		value, lower := values[name], strings.ToLower(name)
		isHost := lower == "host" && field == "customRequestHeaders"
		switch err := token.CheckField(name, value); {
		case seen[lower]:
			s.warn(CodeDead, "%s: %.64s is also set in another letter case, which wins here; Traefik picks one at random: keep one", field, name)
		case isHost && value == "":
			s.warn(CodeDead, "%s: an empty Host has no effect: remove it", field)
		case isHost:
			s.add(rewrite.SetHost(value), nil)
		case err != nil:
			s.fail(CodeValue, "%s: %v", field, err)
		case value == "":
			ops = append(ops, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
		default:
			ops = append(ops, ingress.HeaderOp{Op: ingress.SetHeader, Name: name, Value: value})
		}
		seen[lower] = true
	}
	return ops
}
