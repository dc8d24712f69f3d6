package engine

// Options: what manifests cannot say.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// Options say what manifests cannot. The zero Options are the defaults.
type Options struct {
	Compat  bool              // dialects do what their controllers do, also where a warning says that it is seldom meant
	Classes map[string]string // names of ingress classes, in lower case, and the dialects that they are
	Hosts   []string          // where rules may take the host to, and redirects may lead
	Handled []string          // annotations, fields and kinds that the proxy obeys itself
	Enforce bool              // the proxy enforces the policies that package guard supports
	DropIn  bool              // the proxy takes the place of ingress-nginx, with its defaults

	ConfigMaps map[string]string // by dialect, the names of those that do not have the usual one
	Wording    Wording           // how the user sets these options; nil leaves such advice out

	AlwaysHTTPS bool // as in ingress.Cluster
	RouteBudget int  // as in dialects.Options

	Select func(*dialects.Objects) // if set, removes the objects that are not to be loaded
	Edit   func(*ingress.Entry)    // as in dialects.Options

	unprotected bool // see Config.Unprotected
}

func (o *Options) dialects() *dialects.Options {
	out := &dialects.Options{
		Handled: o.Handled, ConfigMapNames: o.ConfigMaps, RedirectHosts: o.Hosts, Edit: o.Edit, DropIn: o.DropIn,
		GuessListener: true, RouteBudget: o.RouteBudget,
		// With DropIn the prediction is about a server of this module, not about the other controllers.
		RefuseLikeController: !o.DropIn,
	}
	if o.Enforce {
		out.Enforce = o.assumeEnforced
	}
	if o.Compat {
		out.Mode = ingress.Compat
	}
	if o.unprotected {
		indialects.Unprotect(out)
	}
	return out
}

// checkConfigMaps reports a ConfigMap that is selected and was not found. Manifests
// without Ingresses need none, as on the second side of a diff after a migration.
func (o *Options) checkConfigMaps(set *manifests.Set) error {
	found, _ := set.ConfigMaps(o.ConfigMaps) // the loader reports the warnings
	_, configurable := dialects.Names()
	for _, dialect := range slices.Sorted(maps.Keys(o.ConfigMaps)) {
		switch name := o.ConfigMaps[dialect]; {
		case !slices.Contains(configurable, dialect):
			return fmt.Errorf("%.64q is not a dialect with a ConfigMap: write one of %s", dialect, strings.Join(configurable, ", "))
		case name != "" && found[dialect] == nil && len(set.Ingresses()) > 0:
			return fmt.Errorf("there is no ConfigMap %.128q for %s: correct the name, or add it to the manifests", name, dialect)
		}
	}
	return nil
}

// ParseMode reports whether a mode is compat. An empty one is strict.
func ParseMode(mode string) (compat bool, err error) {
	switch mode {
	case "strict", "":
		return false, nil
	case "compat":
		return true, nil
	}
	return false, fmt.Errorf("mode %.64q is unknown: write strict or compat", mode)
}

// SetMode sets Compat. An empty mode is strict, unless DropIn is set.
func (o *Options) SetMode(mode string) (err error) {
	o.Compat, err = ParseMode(mode)
	o.Compat = o.Compat || mode == "" && o.DropIn
	return err
}

// SetClasses sets Classes from names in any letter case. The error is about the
// first name, in their order, that cannot be used.
func (o *Options) SetClasses(classes map[string]string) error {
	o.Classes = make(map[string]string, len(classes))
	known := Dialects()
	for _, name := range slices.Sorted(maps.Keys(classes)) {
		dialect, lower := classes[name], strings.ToLower(name)
		if !slices.Contains(known, dialect) {
			return &ClassError{name, fmt.Sprintf("class %.64q: unknown dialect %.64q: write one of %s", name, dialect, strings.Join(known, ", "))}
		}
		if other, ok := o.Classes[lower]; ok && other != dialect {
			return &ClassError{name, fmt.Sprintf("class %.64q is both %s and %s: names are case-insensitive, so remove one", name, other, dialect)}
		}
		o.Classes[lower] = dialect
	}
	return nil
}

// CheckAllowed reports whether a host can be one of Hosts.
func CheckAllowed(host string) error {
	_, err := rewrite.Compile(nil, &rewrite.Options{AllowedHosts: []string{host}})
	if faults, ok := errors.AsType[rewrite.RuleErrors](err); ok {
		return fmt.Errorf("%w: write a name, or *.suffix", faults[0].Err)
	}
	return err
}

// A ClassError says what is wrong with an ingress class that is mapped to a
// dialect.
type ClassError struct{ Name, Detail string }

func (e *ClassError) Error() string { return e.Detail }
