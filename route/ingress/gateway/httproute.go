package gateway

// HTTPRoute: the object, as far as routing reads it.

import "time"

// An HTTPRoute is a gateway.networking.k8s.io HTTPRoute. Decode and encode it
// with encoding/json. What is null or absent is the zero value.
type HTTPRoute struct {
	Namespace, Name string    // an absent namespace is "default"
	Created         time.Time // metadata.creationTimestamp; zero: not known
	// Parents are the Gateways and listeners that the route asks for. Write sets
	// them, Attach follows them, and Translate ignores them.
	Parents   []ParentRef
	Hostnames []string // none: every host
	Rules     []Rule
	Unread    []string // names of further fields of spec, such as parentRefs[0].other

	Annotations map[string]string // only guards and Kong's are read
}

// A ParentRef names a Gateway, and perhaps one of its listeners.
type ParentRef struct {
	Group       string `json:"group,omitempty"`     // "": gateway.networking.k8s.io
	Kind        string `json:"kind,omitempty"`      // "": Gateway
	Namespace   string `json:"namespace,omitempty"` // "": that of the route
	Name        string `json:"name"`
	SectionName string `json:"sectionName,omitempty"` // "": every listener
	Port        int    `json:"port,omitempty"`        // 0: every port
}

// A Rule is one of spec.rules: what its matches have, its filters change and its
// backends get.
type Rule struct {
	Name        string       `json:"name,omitempty"`
	Matches     []Match      `json:"matches,omitempty"` // none: every path
	Filters     []Filter     `json:"filters,omitempty"`
	BackendRefs []BackendRef `json:"backendRefs,omitempty"`
	Unread      []string     `json:"-"` // names of further fields of the manifest

	Timeouts           *Timeouts           `json:"timeouts,omitempty"`
	Retry              *Retry              `json:"retry,omitempty"`
	SessionPersistence *SessionPersistence `json:"sessionPersistence,omitempty"`
}

// A Match is what a request must have, all of it. The zero Match is every path.
type Match struct {
	Path        PathMatch    `json:"path,omitzero"`
	Headers     []ValueMatch `json:"headers,omitempty"`
	QueryParams []ValueMatch `json:"queryParams,omitempty"`
	Method      string       `json:"method,omitempty" read:"nonzero"` // "": any
	Unread      []string     `json:"-"`                               // names of further fields of the manifest, such as path.other, and of empty ones

	strayFiltersAreHarmless bool // Unread has "filters", and none of those can be a guard
}

// A PathMatch says how a path is compared.
type PathMatch struct {
	Type  string `json:"type,omitempty" read:"nonzero"`  // Exact, PathPrefix or RegularExpression; "": PathPrefix
	Value string `json:"value,omitempty" read:"nonzero"` // "": "/"
}

// A ValueMatch says how a header field or a query parameter is compared.
type ValueMatch struct {
	Type  string `json:"type,omitempty" read:"nonzero"` // Exact or RegularExpression; "": Exact
	Name  string `json:"name"`
	Value string `json:"value"`
}

// A Filter is one thing done to a request or a response: its Type names the
// field that says what. Of any other type, the name is all that is decoded.
type Filter struct {
	Type                   string           `json:"type"`
	URLRewrite             *URLRewrite      `json:"urlRewrite,omitempty"`
	RequestRedirect        *RequestRedirect `json:"requestRedirect,omitempty"`
	RequestHeaderModifier  *HeaderModifier  `json:"requestHeaderModifier,omitempty"`
	ResponseHeaderModifier *HeaderModifier  `json:"responseHeaderModifier,omitempty"`
	CORS                   *CORS            `json:"cors,omitempty"`
	RequestMirror          *RequestMirror   `json:"requestMirror,omitempty"`
	Unread                 []string         `json:"-"` // names of further fields, such as requestRedirect.query, and of empty ones

	ExtensionRef *ExtensionRef `json:"extensionRef,omitempty"`

	config string // of a filter that may be a guard, as JSON
}

// The types of filters that are translated.
const (
	filterRewrite         = "URLRewrite"
	filterRedirect        = "RequestRedirect"
	filterRequestHeaders  = "RequestHeaderModifier"
	filterResponseHeaders = "ResponseHeaderModifier"
	filterCORS            = "CORS"
	filterMirror          = "RequestMirror"
)

// A URLRewrite changes the URL that is forwarded.
type URLRewrite struct {
	Hostname string       `json:"hostname,omitempty" read:"nonzero"` // "": it stays
	Path     PathModifier `json:"path,omitzero" known:"type,replaceFullPath,replacePrefixMatch"`
}

// A RequestRedirect sends the client to the URL it asked for, with what is said
// here in place of what that had.
type RequestRedirect struct {
	Scheme     string       `json:"scheme,omitempty" read:"nonzero"`   // http or https; "": it stays
	Hostname   string       `json:"hostname,omitempty" read:"nonzero"` // "": it stays
	Path       PathModifier `json:"path,omitzero" known:"type,replaceFullPath,replacePrefixMatch"`
	Port       int          `json:"port,omitempty" read:"nonzero"`       // 0: that of Scheme, and without one that of the listener
	StatusCode int          `json:"statusCode,omitempty" read:"nonzero"` // 0: 302
}

// A PathModifier replaces a path, or the prefix that the one match of its rule
// has. The zero PathModifier replaces nothing.
type PathModifier struct {
	Type  string // ReplaceFullPath or ReplacePrefixMatch
	Value string // of replaceFullPath or replacePrefixMatch
}

const (
	replaceFullPath    = "ReplaceFullPath"
	replacePrefixMatch = "ReplacePrefixMatch"
	matchExact         = "Exact"
	matchPrefix        = "PathPrefix"
	matchRegex         = "RegularExpression"
)

// A HeaderModifier changes header fields: first Set, then Add, then Remove.
type HeaderModifier struct {
	Set    []HeaderValue `json:"set,omitempty"`
	Add    []HeaderValue `json:"add,omitempty"`
	Remove []string      `json:"remove,omitempty"`
}

// A HeaderValue is a header field.
type HeaderValue struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// A BackendRef names what requests are forwarded to, and its share of them.
type BackendRef struct {
	Group     string   `json:"group,omitempty"`                    // "": core
	Kind      string   `json:"kind,omitempty" read:"nonzero"`      // "": Service
	Namespace string   `json:"namespace,omitempty" read:"nonzero"` // "": that of the route
	Name      string   `json:"name"`
	Port      int      `json:"port,omitempty"`
	Weight    *int64   `json:"weight,omitempty"` // nil: 1
	Filters   []Filter `json:"filters,omitempty"`
	Unread    []string `json:"-"` // names of further fields of the manifest, and of empty ones
}
