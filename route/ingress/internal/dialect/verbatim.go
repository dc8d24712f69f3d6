package dialect

import (
	"slices"

	"github.com/readdress/readdress/route/ingress"
)

// LeaveResponses turns off the derived reverse mapping of the entries that forward.
// It is for Compat mode, because no controller derives one.
func LeaveResponses(entries []ingress.Entry) {
	var before []string
	after := []string{ingress.SettingVerbatim}
	for i := range entries {
		e := &entries[i]
		if len(e.Backends) == 0 || e.IsClosed() || slices.Contains(e.Defaults, ingress.SettingVerbatim) {
			continue
		}
		if !slices.Equal(e.Defaults, before) {
			before, after = e.Defaults, append(slices.Clip(e.Defaults), ingress.SettingVerbatim)
		}
		e.Verbatim, e.Defaults = ingress.Verbatim{Location: true, CookiePath: true, CookieDomain: true}, slices.Clip(after)
	}
}
