package kong

import (
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A reader reads the annotations of an Ingress, or of one of its Services.
type reader struct {
	dialect.Reader[*reader]
	cluster   *ingress.Cluster
	compat    bool
	onService bool
	shared    *dialect.Aliases // those of the Ingress, for all its paths
	settings
}

// settings are what annotations say about a path. Those of a Service begin as a
// copy of those of the Ingress.
type settings struct {
	dialect.Forwarding

	regexPrefix string
	priority    int
	aliases     []string
	aliased     bool // host-aliases has an item, valid or not
	when        route.Conditions
	https       dialect.HTTPS // without a status, http is served

	buffering           dialect.Value
	strip, preserveHost dialect.Value
	target              dialect.Template

	base       string // the Service's path, without final slashes
	baseSlash  bool   // it had a final slash
	hostHeader string
	protocol   string
	caSecret   string
}

const (
	prefix     = "konghq.com/"
	forceHTTPS = "ingress.kubernetes.io/force-ssl-redirect"

	// maxItems bounds the hosts and conditions that are repeated for every path.
	maxItems = 32
)

func origin(name string) rewrite.Origin { return rewrite.Origin{Key: prefix + name} }

func readRegexPrefix(r *reader, v dialect.Value)  { r.regexPrefix = v.Raw }
func readPriority(r *reader, v dialect.Value)     { r.priority = v.Int }
func readBuffering(r *reader, v dialect.Value)    { r.buffering = v }
func readPreserveHost(r *reader, v dialect.Value) { r.preserveHost = v }

func readStripPath(r *reader, v dialect.Value) {
	if r.onService {
		r.Warn(CodeKind, v.Origin(), "Kong reads this annotation only on an Ingress: move it there; here it applies unless the Ingress sets it too")
	}
	if !r.strip.Set { // the Ingress wins over the Service
		r.strip = v
	}
}

func readPathHandling(r *reader, v dialect.Value) {
	if v.Raw != "v0" {
		r.Warn(CodePathHandling, v.Origin(), "%.64q is unsupported: paths are joined as in v0", v.Raw).Nature = ingress.Unsupported
	}
}

func readAliases(r *reader, v dialect.Value) {
	r.aliases, r.aliased = r.Hosts(v, maxItems, CodeValue), strings.Trim(v.Text, ", \t\r\n") != ""
}
