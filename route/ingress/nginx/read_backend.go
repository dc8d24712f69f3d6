package nginx

// This file reads the annotations about the connection to the upstream.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

func readProtocol(o *object, v value) {
	protocol := strings.ToUpper(v.Text)
	o.scheme = "http"
	if protocol == "HTTPS" || protocol == "GRPCS" {
		o.scheme = "https"
	}
	switch protocol {
	case "HTTP", "HTTPS":
	case "GRPC", "GRPCS":
		o.protocol = ingress.GRPC
	case "AUTO_HTTP":
		o.autoScheme = o.autoHTTP
		if !o.autoHTTP {
			o.Warn(CodeProtocol, v.Origin(), "AUTO_HTTP is not applied, so HTTP is used: write HTTP or HTTPS, or %v", ingress.Suggest(ingress.OptionDropIn))
		}
	case "FCGI", "AJP":
		o.Decline(class.Rewrite, CodeProtocol, v.Origin(), "%s is unsupported: put an HTTP server in front of the application", protocol)
	default:
		o.Warn(CodeProtocol, v.Origin(), "%.64q is not a protocol of ingress-nginx, so HTTP is used: write HTTP, HTTPS, GRPC or GRPCS", protocol)
	}
}

func readSecret(o *object, v value) {
	namespace, name, ok := strings.Cut(v.Text, "/")
	if !ok && !o.qualifiedSecrets {
		namespace, name = o.Source.Namespace, v.Text
	}
	switch {
	case namespace != o.Source.Namespace && !(o.AnyNamespace && ok && hostname.IsLabel(namespace)):
		o.Fail(class.Answer, CodeValue, v.Origin(), "the controller denies all requests unless the Secret is named with the Ingress's own namespace: write %s/NAME", o.Source.Namespace)
	case strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-.") != "" || strings.Trim(name, ".") == "":
		o.Error(CodeValue, v.Origin(), "%.64q is not a valid Secret name, so it is ignored", name)
	default:
		o.caSecret, o.verify = namespace+"/"+name, o.Get("proxy-ssl-verify").Bool()
		if !o.verify && !o.unverifiedUpstreams {
			o.Note(CodeIgnored, v.Origin(), "the upstream is verified with this Secret, which ingress-nginx does only with proxy-ssl-verify")
		}
	}
}

func readSNI(o *object, v value) {
	if !o.Get("proxy-ssl-server-name").Bool() && !o.verify { // the name that is verified is also sent
		return
	}
	if o.caSecret == "" {
		o.quirk(&o.Report, ingress.Warning, CodeNoEffect, v.Origin(), "the name is ignored without proxy-ssl-secret", "it is sent")
		if o.sniNeedsSecret {
			return
		}
	}
	var err error
	if o.sni, err = hostname.ParseName(v.Text); err != nil {
		o.Error(CodeValue, v.Origin(), "%.64q is not a valid host, so no server name is sent: %v", v.Text, err)
	}
}

func readBodySize(o *object, v value) {
	text := v.Text
	if unit := strings.TrimLeft(text, "0123456789"); unit != text && strings.EqualFold(unit, "b") {
		text = strings.TrimSuffix(text, unit)
	}
	var err error
	if o.maxBodySize, err = ingress.ParseSize(text); err != nil {
		o.Error(CodeValue, v.Origin(), "%v; the default applies", err)
	} else if o.maxBodySize == 0 {
		o.maxBodySize = -1
	}
}

// readUpstreamLimit reports the limits on TLS to the upstream, which an entry cannot express.
func readUpstreamLimit(o *object, v value) {
	configuresTLS := o.scheme == "https" && o.caSecret != ""
	unusedDepth := v.Name == "proxy-ssl-verify-depth" && !o.verify
	matters := configuresTLS && !unusedDepth && !strings.Contains(v.Text, "TLSv1.2")
	o.Add(warnIf(matters), CodeIgnored, v.Origin(), "this annotation is unsupported: the upstream may choose TLS 1.2 or 1.3, any secure cipher and a chain of any length, so set the limit there")
}

func readHTTPVersion(o *object, v value) {
	if v.Text != "1.1" {
		o.Warn(CodeRefused, v.Origin(), "version %.64q is unsupported, so HTTP/1.1 is used: check that the upstream accepts that, and remove this setting", v.Text)
	}
}

func readCiphers(o *object, v value) {
	if !o.setsCiphers {
		o.Note(CodeIgnored, v.Origin(), "this setting is left to the proxy: %v", ingress.Suggest(ingress.OptionDropIn))
		return
	}
	o.ciphers = parseCiphers(v.Text)
	if o.ciphers == nil {
		o.Warn(CodeValue, v.Origin(), "all ciphers of this list are unsupported, so it is ignored: write %s", cipherList.Want).Nature = ingress.Unsupported
	}
}
