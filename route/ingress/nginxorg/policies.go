package nginxorg

import (
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads guards and limits.

func readBasicAuth(p *dialect.PolicyReader) policy.Spec {
	basic := &policy.BasicAuth{Secret: p.Secret(p.Value), Key: "htpasswd", Realm: p.Option("basic-auth-realm").Text}
	return &policy.Access{Basic: basic}
}

var rateUnits = map[string]float64{"s": 1, "m": 60}

func readRate(p *dialect.PolicyReader) policy.Spec {
	if dry, _ := strconv.ParseBool(p.Option("limit-req-dry-run").Text); dry {
		return p.Skip()
	}
	if by := p.Option("limit-req-key"); by.Set && by.Text != "${binary_remote_addr}" {
		p.Refuse(by.Origin(), "requests can be counted only by the client's address: remove this annotation if each address may have the whole limit")
	}
	digits, unit, _ := strings.Cut(p.Text, "r/")
	n, err := strconv.Atoi(digits)
	if err != nil || rateUnits[unit] == 0 {
		p.Refuse(p.Origin(), "%.64q is not a valid rate: write one such as 10r/s or 30r/m", p.Text)
	}
	return &policy.RateLimit{
		Requests: n, Seconds: rateUnits[unit], Burst: 1 + p.Number(p.Option("limit-req-burst"), 0),
		Scope: p.Scope(), Status: p.Number(p.Option("limit-req-reject-code"), 0),
	}
}

// inheritPolicies gives a minion the policies of its master that it does not replace.
func (o *object) inheritPolicies() {
	inherited := slices.DeleteFunc(slices.Clone(o.master.Policies), func(p policy.Policy) bool {
		return slices.ContainsFunc(o.Policies, func(own policy.Policy) bool { return own.Origin == p.Origin })
	})
	o.Policies = slices.Concat(inherited, o.Policies)
}
