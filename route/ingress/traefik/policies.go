package traefik

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads the Middlewares that are guards or limits.

// A policyFunc makes the policy of the Middleware o. The error says what in it is
// invalid or unsupported.
type policyFunc func(s step, o object) (policy.Spec, error)

// offer records the policy of a Middleware, and reports it unless it is applied.
// read may be nil.
func (s step) offer(o object, kind string, c class.Class, read policyFunc) {
	d := dialect.Demand{
		Written: policy.Opaque{Name: kind, Value: dialect.CanonicalJSON(s.config), Limit: c == class.Limit},
		At:      s.at, Handled: slices.Contains(s.Handled, kind),
	}
	if read != nil {
		d.Spec, d.Err = read(s, o)
	}
	code := CodeAccess
	if c == class.Limit {
		code = CodeNotTranslated
	}
	if !s.Offer(s.cluster, code, d) {
		s.unsupported(c, "this middleware", kind)
	}
}

// decodeAll decodes the step's configuration. Unlike decode, it rejects further fields,
// because they may change who is admitted.
func (s step) decodeAll[T any](config *T, unread *[]string) error {
	if err := jsonread.Decode(s.config, config); err != nil || len(*unread) == 0 {
		return err
	}
	name := (*unread)[0]
	for field := range reflect.TypeFor[T]().Fields() {
		if field.Name != "Unread" && len(name) <= 64 && names.Edits(strings.ToLower(name), strings.ToLower(field.Name)) <= 2 {
			return fmt.Errorf("there is no field %q: correct its spelling", name)
		}
	}
	advice := "before you remove it, get the same effect from other fields or elsewhere, because the middleware may protect less without it"
	if strings.EqualFold(name, "authResponseHeadersRegex") {
		advice = "list each header that it covers in authResponseHeaders instead, because clients can forge those that are not listed"
	}
	return cause.Unsupportedf("the field %.64q is unsupported: %s", name, advice)
}

// An ipStrategy says which address of X-Forwarded-For is the client's.
type ipStrategy struct {
	Depth  int
	Unread []string
}

// header returns the header that has the client's address. s may be nil.
func (s *ipStrategy) header() (string, error) {
	switch {
	case s == nil, s.Depth <= 0 && s.Unread == nil:
		return "", nil
	case s.Depth > 1, s.Unread != nil:
		return "", cause.Unsupportedf("of ipStrategy only a depth of 1 is supported: " + dialect.TrustProxiesFirst)
	}
	return "X-Forwarded-For", nil
}

func ipAllowList(s step, _ object) (policy.Spec, error) {
	var c struct {
		SourceRange, Unread []string
		RejectStatusCode    int
		IPStrategy          *ipStrategy
	}
	err := s.decodeAll(&c, &c.Unread)
	header, strategyErr := c.IPStrategy.header()
	a := &policy.Access{Status: c.RejectStatusCode, AddressHeader: header}
	for _, text := range c.SourceRange {
		err = cmp.Or(err, a.Allow.Add(text))
	}
	return a, cmp.Or(err, strategyErr)
}

// readSourceRange reads the allow list of Traefik 1.
func readSourceRange(p *dialect.PolicyReader) policy.Spec {
	if v := p.Option("whitelist-x-forwarded-for"); v.Set && v.Text != "false" {
		p.Decline(v.Origin(), "this option is unsupported: "+dialect.TrustProxiesFirst)
	}
	return &policy.Access{Allow: p.Networks(p.Value)}
}

func basicAuth(s step, o object) (policy.Spec, error) {
	var c struct {
		Secret, Realm, HeaderField string
		RemoveHeader               bool
		Unread                     []string
	}
	err := s.decodeAll(&c, &c.Unread)
	a := &policy.Access{Basic: &policy.BasicAuth{
		Secret: policy.Secret{Namespace: o.namespace, Name: c.Secret}, Key: "*", Realm: cmp.Or(c.Realm, "traefik"), UserHeader: c.HeaderField,
	}}
	if c.RemoveHeader {
		a.Withhold = []string{"Authorization"}
	}
	return a, err
}

func forwardAuth(s step, _ object) (policy.Spec, error) {
	var c struct {
		Address, AuthSigninURL                          string
		AuthRequestHeaders, AuthResponseHeaders, Unread []string
		// The proxy's trusted peers and its own limit take the place of these.
		TrustForwardHeader, MaxResponseBodySize jsonread.Value
	}
	err := s.decodeAll(&c, &c.Unread)
	changes := func(h ingress.HeaderOp) bool { return !strings.EqualFold(h.Name, "X-Forwarded-Proto") }
	if err == nil && (len(s.rules) > 0 || slices.ContainsFunc(s.request, changes)) {
		err = errors.New("the service would not see what earlier middlewares change in the request: list this one before them")
	}
	return &policy.Access{External: &policy.ExternalAuth{
		URL: strings.ReplaceAll(c.Address, "$", "%24"), Forward: true, RequestHeaders: c.AuthRequestHeaders, ResponseHeaders: c.AuthResponseHeaders,
		SignIn: strings.ReplaceAll(c.AuthSigninURL, "$", "%24"),
	}}, err
}

// A sourceCriterion says which requests are counted together.
type sourceCriterion struct {
	IPStrategy  *ipStrategy
	RequestHost bool
	Unread      []string
}

func (c *sourceCriterion) limit(o object) (policy.Limit, error) {
	_, err := c.IPStrategy.header()
	if c.Unread != nil {
		err = cause.Unsupportedf("sourceCriterion.%.64s is unsupported: count by address or by requestHost", c.Unread[0])
	}
	return policy.Limit{Scope: "Middleware " + o.namespace + "/" + o.name, PerRoute: true, Shared: c.RequestHost}, err
}

func rateLimit(s step, o object) (policy.Spec, error) {
	var c struct {
		Average, Burst  int
		Period          jsonread.Value
		SourceCriterion sourceCriterion
		Unread          []string
	}
	err := s.decodeAll(&c, &c.Unread)
	text := cmp.Or(c.Period.Text(), c.Period.Raw, "1")
	if strings.Trim(text, "0123456789") == "" {
		text += "s"
	}
	period, periodErr := time.ParseDuration(text)
	if periodErr != nil {
		periodErr = fmt.Errorf("%.64q is not a valid period: write one such as 1m", text)
	}
	limit, sourceErr := c.SourceCriterion.limit(o)
	spec := &policy.RateLimit{
		Requests: c.Average,
		Seconds:  cmp.Or(period.Seconds(), 1),
		Burst:    max(c.Burst, 1),
		Limit:    limit,
	}
	return spec, cmp.Or(err, periodErr, sourceErr)
}

func inFlightReq(s step, o object) (policy.Spec, error) {
	var c struct {
		Amount          int
		SourceCriterion sourceCriterion
		Unread          []string
	}
	err := s.decodeAll(&c, &c.Unread)
	limit, sourceErr := c.SourceCriterion.limit(o)
	limit.Shared = c.SourceCriterion.IPStrategy == nil // this kind counts by host by default
	return &policy.ConnectionLimit{Max: c.Amount, Limit: limit}, cmp.Or(err, sourceErr)
}

// requireCertificate records the clientAuth of a TLSOption, and closes the paths
// unless it is applied.
func (s step) requireCertificate(o object, what string) {
	const name = "router.tls.options"
	auth := specOf(o).Get("clientAuth")
	d := dialect.Demand{Written: policy.Opaque{Name: "clientAuth", Value: dialect.CanonicalJSON(auth)}, At: s.at, Handled: s.Handles(name)}
	if cmp.Or(auth.Get("clientAuthType").Text(), "RequireAndVerifyClientCert") == "RequireAndVerifyClientCert" && o.namespace != "" {
		c := new(policy.ClientCertificate)
		for _, secret := range auth.Get("secretNames").Items() {
			c.CA = append(c.CA, policy.Secret{Namespace: o.namespace, Name: secret.Text()})
		}
		d.Spec = c
	}
	if !s.Offer(s.cluster, CodeAccess, d) {
		s.unsupported(class.Guard, what, name)
	}
}

// recordHandled records the objects behind the annotations that the caller handles, so
// that a change in one of them is a change of the entry.
func (r *router) recordHandled() {
	for _, p := range r.Policies {
		list, ok := p.Spec.(*policy.Opaque)
		if !ok || !p.Handled || !strings.HasPrefix(list.Name, "router.") {
			continue
		}
		kind := "Middleware"
		if list.Name == "router.tls.options" {
			kind = "TLSOption"
		}
		for _, name := range strings.SplitN(list.Value, ",", maxMiddlewares) {
			if o, ok := r.resolve(kind, strings.TrimSpace(name)); ok {
				r.Record(rewrite.Origin{Key: p.Origin}, kind, dialect.CanonicalJSON(specOf(o)), true)
			}
		}
	}
}

// specOf returns the spec of o, which is absent if o is malformed.
func specOf(o object) jsonread.Value {
	var whole struct{ Spec jsonread.Value }
	_ = jsonread.Unmarshal(o.json, &whole)
	return whole.Spec
}
