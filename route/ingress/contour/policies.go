package contour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file makes policies of the fields that are guards or limits.

// offer records the policy of the field f, as dialect.Report.Offer does.
func (f field) offer(name string, c class.Class, values *unreadValues) (settled bool) {
	value := values.field(name)
	d := dialect.Demand{
		Written: policy.Opaque{Name: name, Value: dialect.CanonicalJSON(value), Limit: c == class.Limit},
		At:      f.at, Handled: slices.Contains(f.Handled, name),
	}
	code := CodeGuard
	switch {
	case !value.Exists():
	case name == "jwtVerificationPolicy":
		d.Written.Value += dialect.CanonicalJSON(values.host.Get("jwtProviders"))
	case name == "authPolicy":
		d.Written.Value += dialect.CanonicalJSON(values.host.Get("authorization"))
	case isIPPolicy(name):
		d.Spec, d.Err = ipPolicy(name, value)
	case name == "clientValidation" && len(value.Members()) == 1 && !strings.Contains(value.Get("caSecret").Text(), "/"):
		d.Spec = &policy.ClientCertificate{CA: []policy.Secret{{Namespace: f.Source.Namespace, Name: value.Get("caSecret").Text()}}}
	case name == "rateLimitPolicy":
		code = CodeUnsupported
		d.Spec, d.Err = rateLimit(value, policy.Limit{Scope: f.Source.Object().String(), Shared: true, PerRoute: !values.ofHost})
	}
	return f.Offer(f.cluster, code, d)
}

func isIPPolicy(key string) bool {
	return strings.HasSuffix(key, "ipAllowPolicy") || strings.HasSuffix(key, "ipDenyPolicy")
}

// closeForMisplacedLists is for a field f that cannot have an address list, such as a condition. It closes
// the paths of f if such a list is among its unread fields. written is the JSON of f, if that is known.
func (f field) closeForMisplacedLists(unread []string, written jsonread.Value) {
	for _, name := range unread {
		list := written.Get(name)
		isEmpty := list.Raw == "null" || list.Kind() == jsonread.List && len(list.Items()) == 0
		isList := isIPPolicy(name) || name == "cidr" // the items of a list can be misplaced without its key
		if !isList || isEmpty {
			continue
		}
		f := f.child(name)
		f.Record(f.at, name, dialect.CanonicalJSON(list), false)
		f.fail(class.Guard, CodeUnknown, "an address list has no effect here: correct its indentation, so that it is a field of the route or of virtualhost").Err = cause.ErrUnknownKey
	}
}

// checkConditions applies closeForMisplacedLists to the conditions of the route or include f.
func (f field) checkConditions(conditions []Condition, values *unreadValues) {
	if !slices.ContainsFunc(conditions, Condition.hasUnread) {
		return
	}
	written := make([]jsonread.Value, len(conditions))
	copy(written, values.field("conditions").Items())
	for i, c := range conditions {
		f := f.item("conditions", i)
		f.closeForMisplacedLists(c.Unread, written[i])
		f.child("header").closeForMisplacedLists(c.Header.unread(), written[i].Get("header"))
		f.child("queryParameter").closeForMisplacedLists(c.QueryParameter.unread(), written[i].Get("queryParameter"))
	}
}

func (c Condition) hasUnread() bool {
	return len(c.Unread)+len(c.Header.unread())+len(c.QueryParameter.unread()) > 0
}

func (v *ValueCondition) unread() []string {
	if v == nil {
		return nil
	}
	return v.Unread
}

func ipPolicy(name string, value jsonread.Value) (_ policy.Spec, err error) {
	a := new(policy.Access)
	list := &a.Allow
	if name == "ipDenyPolicy" {
		list = &a.Deny
	}
	for _, rule := range value.Items() {
		switch source := rule.Get("source").Text(); source {
		case "Peer":
		case "Remote":
			a.AddressHeader = "X-Forwarded-For"
		default:
			return nil, fmt.Errorf("%.64q is not a valid source: write Peer or Remote", source)
		}
		err = cmp.Or(err, list.Add(rule.Get("cidr").Text()))
	}
	return a, err
}

var rateUnits = map[string]float64{"second": 1, "minute": 60, "hour": 3600}

// rateLimit translates a local rate limit. A global one needs Envoy's rate limit service.
func rateLimit(value jsonread.Value, limit policy.Limit) (policy.Spec, error) {
	var c struct {
		Local struct {
			Requests, Burst, ResponseStatusCode int
			Unit                                string
			Unread                              []string
		}
		Unread []string
	}
	if err := jsonread.Decode(value, &c); err != nil || len(c.Unread)+len(c.Local.Unread) > 0 {
		return nil, err
	}
	if rateUnits[c.Local.Unit] == 0 {
		return nil, fmt.Errorf("%.64q is not a valid unit: write second, minute or hour", c.Local.Unit)
	}
	limit.Status = c.Local.ResponseStatusCode
	return &policy.RateLimit{
		Requests: c.Local.Requests,
		Seconds:  rateUnits[c.Local.Unit],
		Burst:    c.Local.Requests + c.Local.Burst,
		Limit:    limit,
	}, nil
}
