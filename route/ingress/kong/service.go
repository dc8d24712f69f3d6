package kong

import (
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// ofService wraps the function of an annotation that Kong reads only on Services.
func ofService(read func(*reader, dialect.Value)) func(*reader, dialect.Value) {
	return func(r *reader, v dialect.Value) {
		if !r.onService {
			r.Warn(CodeKind, v.Origin(), "Kong reads this annotation only on a Service: move it there; here it applies unless the Service sets it too")
		}
		read(r, v)
	}
}

func readBase(r *reader, v dialect.Value) {
	r.base = ""
	if !strings.HasPrefix(v.Raw, "/") {
		r.Warn(CodeValue, v.Origin(), "%.64q is ignored: begin it with a slash", v.Raw)
		return
	}
	uses := []rewrite.Rule{{Action: rewrite.AddPathPrefix(v.Raw)}, {Action: rewrite.SetPath(v.Raw)}}
	if err := judge.Rules(uses, r.cluster); err != nil {
		r.Fail(v.Class, CodeValue, v.Origin(), "%v", judge.Reason(err))
		return
	}
	r.base = strings.TrimRight(v.Raw, "/")
	r.baseSlash = strings.HasSuffix(v.Raw, "/")
}

func readProtocol(r *reader, v dialect.Value) {
	r.protocol = v.Text
	if v.Text == "tcp" || strings.HasPrefix(v.Text, "tls") {
		r.Fail(class.Rewrite, CodeUnsupported, v.Origin(), "the Service expects %s, not HTTP: write http or https, or route to it with a TCPRoute", v.Text)
	}
}

func readRetries(r *reader, v dialect.Value) { r.Retry = retries(v.Int) }

func retries(n int) *ingress.Retry {
	return &ingress.Retry{Attempts: 1 + n, OnReset: true, OnTimeout: true}
}

func readCA(r *reader, v dialect.Value) {
	if v.Key != prefix+v.Name {
		r.Warn(CodeUnknown, v.Origin(), "Kong has no such annotation, and it is applied only here: write %s", prefix+v.Name)
	}
	first, _, _ := strings.Cut(v.Text, ",")
	r.caSecret = strings.TrimSpace(first)
}

func readVerify(r *reader, v dialect.Value) {
	if !v.Bool() {
		r.caSecret = ""
	} else if r.caSecret == "" {
		r.Note(CodeIgnored, v.Origin(), "no Secret names a CA, so verification is left to the proxy")
	}
}

func readHostHeader(r *reader, v dialect.Value) {
	r.hostHeader = ""
	switch _, err := hostname.Parse(v.Raw); {
	case err != nil:
		r.Error(CodeValue, v.Origin(), "%.64q is not a valid host and is ignored: %v", v.Raw, err)
	case r.preserveHost.Bool():
		r.Warn(CodeOverridden, v.Origin(), "preserve-host is true, so the client's host is kept: to send this one, set preserve-host to false on the Ingress")
	case r.compat && !r.preserveHost.Set:
		r.Warn(CodeHostHeader, v.Origin(), `Kong keeps the client's host unless preserve-host is "false"; Strict mode sets it`)
	default:
		r.hostHeader = v.Raw
	}
}

// backend returns b with its scheme, its CA and the Host that it is sent.
func (s *settings) backend(b ingress.Backend) ingress.Backend {
	b.CASecret = s.caSecret
	defaultPort := ":80"
	if s.protocol == "https" || s.protocol == "grpcs" || s.protocol == "wss" {
		b.Scheme, defaultPort = "https", ":443"
	}
	if strings.HasPrefix(s.protocol, "grpc") {
		b.Protocol = ingress.GRPC
	}
	host, at := s.hostHeader, rewrite.Origin{Key: prefix + "host-header"}
	if host == "" && s.preserveHost.Set && !s.preserveHost.Bool() {
		host, at = strings.TrimSuffix(b.Upstream, defaultPort), s.preserveHost.Origin()
	}
	if host != "" {
		b.Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.SetHost(host), Origin: at}}
	}
	return b
}
