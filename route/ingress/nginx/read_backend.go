package nginx

// This file reads the annotations about the connection to the upstream.

import (
	"strings"

	"github.com/readdress/readdress/internal/hostname"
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
	case "FCGI", "AJP":
		o.Fail(class.Rewrite, CodeProtocol, v.Origin(), "%s is unsupported: put an HTTP server in front of the application", protocol)
	default:
		o.Warn(CodeProtocol, v.Origin(), "%.64q is unsupported, so HTTP is used: write HTTP, HTTPS, GRPC or GRPCS", protocol)
	}
}

func readSecret(o *object, v value) {
	namespace, name, ok := strings.Cut(v.Text, "/")
	if !ok && !o.compat {
		namespace, name = o.Source.Namespace, v.Text
	}
	switch {
	case namespace != o.Source.Namespace:
		o.Fail(class.Answer, CodeValue, v.Origin(), "the controller denies all requests unless the Secret is named with the Ingress's own namespace: write %s/NAME", o.Source.Namespace)
	case strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-.") != "" || strings.Trim(name, ".") == "":
		o.Error(CodeValue, v.Origin(), "%.64q is not a valid Secret name, so it is ignored", name)
	default:
		o.caSecret = name
	}
}

func readSNI(o *object, v value) {
	if !o.Get("proxy-ssl-server-name").Bool() {
		return
	}
	if o.caSecret == "" {
		o.quirk(&o.Report, ingress.Warning, CodeNoEffect, v.Origin(), "the name is ignored without proxy-ssl-secret", "it is sent")
		if o.compat {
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
		o.Error(CodeValue, v.Origin(), "%v; no limit is set", err)
	} else if o.maxBodySize == 0 {
		o.maxBodySize = -1
	}
}

// backend returns b with the settings of o.
func (o *object) backend(b ingress.Backend) ingress.Backend {
	b.Scheme, b.CASecret, b.SNI, b.Protocol = o.scheme, o.caSecret, o.sni, o.protocol
	b.Balance = o.balance
	return b
}
