// Package site decides what a proxy does with a request: refuse it, redirect it,
// answer it itself, or rewrite it and forward it to a backend.
//
// It combines packages rewrite, route and split, does no I/O, and works with any
// HTTP implementation. Package sitehttp serves a [Site] with net/http.
//
//	var d site.Decision
//	s.Decide(&d, site.Request{URL: u, Header: header}, nil)
//	if d.Status != 0 { … } // answer with Status, Location, ResponseHeaders and Response
//	f := d.Forward(d.Pick(0), nil)
//	if f.Status != 0 { … } // answer with Status
//	// Send f.URL to f.Backend.
//
// The caller applies the header changes and the reverse mapping of the [Forward].
// It also enforces the settings that need a connection or a clock: the entry's
// Policies, MaxBodySize, Timeouts, Retry and Affinity, and the backend's protocol and TLS.
// A caller that enforces limits also applies [Decision.OtherLimits].
//
// # Performance
//
// Deciding takes no lock. If the [Decision] and the [rewrite.Scratch] are reused,
// an ordinary request allocates only for a computed Location, a header template or a
// rewrite by regular expression. The protection of guarded paths can allocate too, for
// an unusual spelling such as //admin, and for a request that meets a stand-in. That is
// a closed route in place of a guarded one that is not served.
package site
