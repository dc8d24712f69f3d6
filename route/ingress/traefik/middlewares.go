package traefik

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// kinds has every kind of Middleware except chain. One without a function is
// unsupported and gets the outcome of its class.
var kinds = map[string]struct {
	class  class.Class
	apply  func(step)
	policy policyFunc
}{
	"addPrefix":         {apply: addPrefix},
	"replacePath":       {apply: replacePath},
	"replacePathRegex":  {apply: replacePathRegex},
	"stripPrefix":       {apply: stripPrefix},
	"stripPrefixRegex":  {apply: stripPrefixRegex},
	"redirectRegex":     {apply: redirectRegex},
	"redirectScheme":    {apply: redirectScheme},
	"headers":           {apply: headers},
	"buffering":         {apply: buffering},
	"retry":             {apply: retry},
	"basicAuth":         {class: class.Guard, policy: basicAuth},
	"digestAuth":        {class: class.Guard},
	"forwardAuth":       {class: class.Guard, policy: forwardAuth},
	"ipAllowList":       {class: class.Guard, policy: ipAllowList},
	"ipWhiteList":       {class: class.Guard, policy: ipAllowList},
	"plugin":            {class: class.Snippet},
	"errors":            {class: class.Extra},
	"passTLSClientCert": {class: class.Header},
	"inFlightReq":       {class: class.Limit, policy: inFlightReq},
	"rateLimit":         {class: class.Limit, policy: rateLimit},
	"circuitBreaker":    {class: class.Harmless},
	"compress":          {class: class.Harmless},
	"contentType":       {class: class.Harmless},
	"encodedCharacters": {class: class.Harmless},
	"grpcWeb":           {class: class.Harmless},
}

func buffering(s step) {
	var c struct {
		MaxRequestBodyBytes int64
		Unread              []string
		// These are valid, and have no counterpart in an entry.
		MemRequestBodyBytes, MaxResponseBodyBytes, MemResponseBodyBytes, RetryExpression jsonread.Value
	}
	s.buffers = true
	if s.decode(&c, &c.Unread) && c.MaxRequestBodyBytes > 0 && (s.maxBody == 0 || c.MaxRequestBodyBytes < s.maxBody) {
		s.maxBody = c.MaxRequestBodyBytes
	}
}

// admitsEveryone reports whether an allow list keeps nobody out. An ipStrategy
// can: it rejects requests that lack the forwarded address.
func admitsEveryone(config jsonread.Value) bool {
	var c struct {
		SourceRange, Unread []string
		RejectStatusCode    int
	}
	return jsonread.Decode(config, &c) == nil && len(c.Unread) == 0 && dialect.AdmitsEveryone(c.SourceRange)
}

// maxMiddlewares is the limit for one Ingress, including those in chains.
const maxMiddlewares = 64

// A resolver applies the middlewares of an Ingress in order.
type resolver struct {
	step
	chains []string // that are being expanded
	count  int
}

// readMiddlewares applies the listed middlewares. A missing or invalid one closes
// the paths: Traefik disables such a router, and the middleware may be a guard.
func (r *router) readMiddlewares(v dialect.Value) {
	m := resolver{router: r, failure: v.Class}
	for at, name := range v.Items(",") {
		m.at = at
		if !m.withinLimit() {
			break
		}
		const misspelled = "Traefik finds no Middleware for %.64q, because it makes one hyphen of each run of dots and hyphens in a name: write %.128s"
		switch o, found := r.resolve("Middleware", name); {
		case respell(name) != name && (r.refuses || !found):
			m.Record(at, "Middleware", name, false)
			m.fail(CodeMiddleware, misspelled, name, respell(name))
		case found:
			if respell(name) != name {
				m.warn(CodeMiddleware, misspelled, name, respell(name))
			}
			m.apply(o)
		default:
			m.Record(at, "Middleware", name, false)
			missing := ingress.ObjectRef{Group: groups[0], Kind: "Middleware", Name: name}
			m.fail(CodeMiddleware, "there is no Middleware for %.64q: provide the object, and refer to it as namespace-name@kubernetescrd", name).Missing = missing
		}
	}
}

// withinLimit counts a middleware, and reports the first one over the limit.
func (m *resolver) withinLimit() bool {
	m.count++
	if m.count == maxMiddlewares+1 {
		m.fail(CodeChain, "there are more than %d middlewares, including those in chains: use fewer", maxMiddlewares)
	}
	return m.count <= maxMiddlewares
}

func (m *resolver) apply(o object) {
	if !m.reading.Add(m.Source.Namespace, len(o.json)) {
		m.Record(m.at, "Middleware", o.name, false)
		m.fail(ingress.CodeExpansion, dialect.TooMuchReading, o.name, dialect.RaiseBudget())
		return
	}
	name, config, err := decodeMiddleware(o.json)
	if err != nil {
		m.fail(CodeMiddleware, "Middleware %s/%s: %v", o.namespace, o.name, err)
		return
	}
	outer := m.Where
	m.Where, m.config = "Middleware "+o.namespace+"/"+o.name+": "+name+": ", config
	switch kind, known := kinds[name]; {
	case (name == "ipAllowList" || name == "ipWhiteList") && admitsEveryone(config):
	case kind.class == class.Guard, kind.class == class.Snippet, kind.class == class.Limit:
		m.offer(o, name, kind.class, kind.policy)
	case slices.Contains(m.Handled, name):
		if !known || config.Get("allowedHosts").Exists() {
			m.Record(m.at, name, dialect.CanonicalJSON(config), true)
		}
	case name == "chain":
		m.expand(o)
	case !known:
		m.Record(m.at, name, dialect.CanonicalJSON(config), false)
		m.fail(CodeUnknown, "Traefik has no such kind of middleware: check the spelling")
	case kind.apply == nil:
		m.unsupported(kind.class, "this middleware", name)
	default:
		kind.apply(m.step)
	}
	m.Where = outer
}

func (m *resolver) expand(chain object) {
	var c struct {
		Middlewares []struct{ Name, Namespace string }
		Unread      []string
	}
	id := chain.namespace + "/" + chain.name
	if slices.Contains(m.chains, id) {
		m.fail(CodeChain, "the chain contains itself: remove the cycle")
		return
	}
	if !m.step.decode(&c, &c.Unread) {
		return
	}
	m.chains = append(m.chains, id)
	for _, ref := range c.Middlewares {
		if !m.withinLimit() {
			break
		}
		namespace := cmp.Or(ref.Namespace, chain.namespace)
		if o, ok := m.object("Middleware", namespace, ref.Name); ok {
			m.apply(o)
		} else if o, ok := m.middlewareByID(controllers.TraefikID(namespace, ref.Name)); ok {
			m.apply(o)
		} else {
			missing := ingress.ObjectRef{Group: groups[0], Kind: "Middleware", Namespace: namespace, Name: ref.Name}
			m.fail(CodeMiddleware, "there is no Middleware %.64s/%.64s: provide the object; in a chain, leave out @provider and give the namespace separately", namespace, ref.Name).Missing = missing
		}
	}
	m.chains = m.chains[:len(m.chains)-1]
}

// decodeMiddleware returns the single field of a Middleware's spec.
func decodeMiddleware(data []byte) (kind string, config jsonread.Value, err error) {
	var o struct {
		Kind string
		Spec jsonread.Value
	}
	if err := jsonread.Unmarshal(data, &o); err != nil {
		return "", config, err
	}
	if o.Kind != "" && o.Kind != "Middleware" {
		return "", config, fmt.Errorf("its kind is %.64q", o.Kind)
	}
	fields := slices.DeleteFunc(o.Spec.Members(), func(m jsonread.Member) bool { return m.Value.Kind() == jsonread.Null })
	if len(fields) != 1 {
		return "", config, fmt.Errorf("spec has %d kinds of middleware, and needs exactly one: "+
			"give each kind a Middleware of its own and refer to them all, and indent options below their kind", len(fields))
	}
	return fields[0].Name, fields[0].Value, nil
}
