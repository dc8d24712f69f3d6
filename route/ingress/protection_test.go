package ingress_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// Only an entry that is meant to keep clients out closes its path under other hosts.
func TestOnlyGuardedAndClosedEntriesGetStandIns(t *testing.T) {
	valid := ingress.Backend{Service: ingress.Service{Namespace: "shop", Name: "app", Port: 80}, Upstream: "app:80", Weight: 1}
	otherPort, invalid := valid, valid
	otherPort.Service.Port, invalid.Invalid = 8080, true
	for _, c := range []struct {
		entry  ingress.Entry
		level  ingress.Protection
		closes bool
	}{
		{ingress.Entry{Backends: []ingress.Backend{valid}}, ingress.Unprotected, false},
		{ingress.Entry{Backends: []ingress.Backend{valid, invalid}}, ingress.PartlyInvalid, false},
		{ingress.Entry{Backends: []ingress.Backend{invalid}}, ingress.AllInvalid, false},
		{ingress.Entry{Backends: []ingress.Backend{invalid}, Closed: ingress.CodeBadEntry}, ingress.ClosedForCause, true},
		{ingress.Entry{Backends: []ingress.Backend{invalid}, Response: &ingress.Response{Status: 403}}, ingress.Restricted, true},
		{ingress.Entry{Backends: []ingress.Backend{valid}, Policies: policy.List{{Spec: &policy.Opaque{Name: "waf"}, Handled: true}}}, ingress.Restricted, true},
	} {
		assert.Equal(t, c.level, c.entry.Protection())
		c.entry.Pattern = route.Pattern{Host: "shop.example", Path: "/admin"}
		table := ingress.Translation{Entries: []ingress.Entry{c.entry, {Pattern: route.Pattern{Path: "/"}, Backends: []ingress.Backend{otherPort}}}}
		table.Protect(nil, nil)
		assert.Equal(t, c.closes, len(table.Entries) == 3, "level %d", c.level)
	}
}

func TestDispatcherProtectsWhatARewriterDrops(t *testing.T) {
	app := ingress.Backend{Service: ingress.Service{Namespace: "default", Name: "app", Port: 80}, Upstream: "app:80", Weight: 1}
	dropping := ingress.Each("dropping", func(*ingress.Ingress, *ingress.Cluster) bool { return true },
		func(in *ingress.Ingress, _ *ingress.Cluster) ingress.Translation {
			admin := ingress.Entry{Source: in.At(0, 1, ""), Pattern: route.Pattern{Host: "shop.example", Path: "/admin"}, Backends: []ingress.Backend{app}}
			admin.Close(ingress.CodeDropped)
			root := ingress.Entry{Source: in.At(0, 0, ""), Pattern: route.Pattern{Host: "shop.example", Path: "/"}, Backends: []ingress.Backend{app}}
			return ingress.Translation{Entries: []ingress.Entry{root}, Outside: []ingress.Entry{admin}}
		})
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: dropping})
	assert.NoError(t, err)
	list := []*ingress.Ingress{{Name: "shop"}}
	assert.Len(t, d.Dispatch(list, nil).Entries, 2)

	deferred := d.Dispatch(list, &ingress.Cluster{DeferProtection: true})
	assert.Len(t, deferred.Entries, 1)
	assert.Len(t, deferred.Outside, 1)
}
