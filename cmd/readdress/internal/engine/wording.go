package engine

import (
	"errors"
	"maps"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A Wording says how the user sets the options that remedies name.
type Wording map[ingress.Option]string

// Flags is the wording for the command line.
var Flags = Wording{
	ingress.OptionHandled:       "with -handled",
	ingress.OptionEnforce:       "with -enforce",
	ingress.OptionGuard:         "with -enforce",
	ingress.OptionDropIn:        "with -drop-in",
	ingress.OptionStrict:        "-mode strict",
	ingress.OptionCompat:        "-mode compat",
	ingress.OptionClasses:       "with -class NAME=DIALECT",
	ingress.OptionConfigMap:     "with -configmap",
	ingress.OptionAllowedHosts:  "with -allow-host",
	ingress.OptionRedirectHosts: "with -allow-host",
	ingress.OptionRouteBudget:   "with -route-budget",
	ingress.OptionSections:      "with -http-listener and -https-listener, or attach by port with -gateway alone",
}

// Fields is the wording for batch questions.
var Fields = Wording{
	ingress.OptionHandled:       "in the field handled",
	ingress.OptionEnforce:       "with the field enforce",
	ingress.OptionGuard:         "with the field enforce",
	ingress.OptionDropIn:        "with the field drop_in",
	ingress.OptionStrict:        "strict in the field mode",
	ingress.OptionCompat:        "compat in the field mode",
	ingress.OptionClasses:       "in the field classes",
	ingress.OptionConfigMap:     "in the field config_maps",
	ingress.OptionAllowedHosts:  "in the field allowed_hosts",
	ingress.OptionRedirectHosts: "in the field allowed_hosts",
	ingress.OptionRouteBudget:   "in the field route_budget",
}

// Without returns the wording for a command that lacks options.
func (w Wording) Without(options ...ingress.Option) Wording {
	w = maps.Clone(w)
	for _, o := range options {
		delete(w, o)
	}
	return w
}

// RuleError returns e with its advice in this wording.
func (w Wording) RuleError(e *rewrite.RuleError) *rewrite.RuleError {
	if !errors.Is(e.Err, rewrite.ErrNoAllowedHosts) {
		return e
	}
	worded := *e
	worded.Err = errors.New("lets the request choose the host: list what it may choose " + w[ingress.OptionAllowedHosts])
	return &worded
}
