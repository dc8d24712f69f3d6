package visibility

// This file explains the result of a host lookup.

// A Reason explains why a lookup did or did not return an entry. Reasons are
// stable across releases.
type Reason string

const (
	OwnNamespace    Reason = "own-namespace"    // found in the client's namespace
	Canonical       Reason = "canonical"        // found as the first of the public entries
	ExportTo        Reason = "export-to"        // found or hidden because of exportTo
	HiddenNamespace Reason = "hidden-namespace" // hidden: visible only in another namespace
	HiddenNone      Reason = "hidden-none"      // hidden: its visibility is None
	ShadowedBy      Reason = "shadowed-by"      // visible, but another entry comes first
	ClientUnknown   Reason = "client-unknown"   // found or hidden by IndexOptions.Unknown
	Absent          Reason = "absent"           // there is no entry, hidden or not
)

// An Explanation says what [Index.LookupHost] finds and why.
type Explanation struct {
	// Found reports whether the lookup succeeded. If not, Reason comes from the
	// first hidden entry.
	Found  bool
	Reason Reason
	// Host, Ref, Level and Policy describe the entry found, or else the first
	// hidden one. Host is the normalized host or wildcard that matched. Policy is
	// an index in Config.Policies, or -1 if no policy applied.
	Host   string
	Ref    Ref
	Level  Level
	Policy int
	// Hidden lists the candidates that the client may not see, in lookup order.
	Hidden []Candidate
	// Shadowed lists the visible candidates that lost to another entry. If that is in
	// the same namespace, a sidecar can still get their ports, which are not modeled.
	Shadowed []Candidate
}

// A Candidate is an entry that a client does not get, though its host matches.
type Candidate struct {
	Host   string
	Ref    Ref
	Level  Level
	Policy int
	Reason Reason
	By     Ref // the entry that shadows it
}

// Explain traces [Index.LookupHost]. It lists the entries skipped between the
// exact host and the match, and takes time linear in their number.
func (x *Index) Explain(host, clientNS string) Explanation {
	e := Explanation{Reason: Absent, Policy: -1}
	name, ok := searchName(host)
	if x == nil || x.entries == nil || !ok {
		return e
	}
	hash := x.hashName(clientNS)
	for key := range searchKeys(string(appendLower(nil, name))) {
		s := x.host(key)
		if s == nil {
			continue
		}
		var winner *record
		own := false
		if x.servesClient(clientNS) {
			winner, own = s.view.pick(clientNS, hash, x.unknown == UnknownAll)
		}
		x.explainSlot(&e, hostOf(key), s.candidates, winner, clientNS)
		if winner != nil {
			e.Found, e.Reason = true, foundReason(winner, own, clientNS)
			e.Host, e.Ref, e.Level, e.Policy = hostOf(key), winner.Ref, winner.level, winner.policy
			return e
		}
	}
	if len(e.Hidden) > 0 {
		c := &e.Hidden[0]
		e.Reason, e.Host, e.Ref, e.Level, e.Policy = c.Reason, c.Host, c.Ref, c.Level, c.Policy
	}
	return e
}

// searchKeys yields the keys that can match name, most specific first. For
// a.example.com they are "a.example.com", ".example.com" and ".com".
func searchKeys(name string) func(yield func(key string) bool) {
	return func(yield func(string) bool) {
		for i := range len(name) {
			if (i == 0 || name[i] == '.') && !yield(name[i:]) {
				return
			}
		}
	}
}

// explainSlot adds every candidate other than the winner, which may be nil, to
// e.Hidden or e.Shadowed.
func (x *Index) explainSlot(e *Explanation, host string, candidates []*record, winner *record, client string) {
	for _, r := range candidates {
		if r == winner {
			continue
		}
		c := Candidate{Host: host, Ref: r.Ref, Level: r.level, Policy: r.policy}
		if x.visibleTo(r, client) {
			c.Reason = ShadowedBy
			if winner != nil {
				c.By = winner.Ref
			}
			e.Shadowed = append(e.Shadowed, c)
			continue
		}
		c.Reason = x.hiddenReason(r, client)
		e.Hidden = append(e.Hidden, c)
	}
}

// visibleTo reports whether the client may see the record.
func (x *Index) visibleTo(r *record, client string) bool {
	switch {
	case client != "" || x.unknown == UnknownPublic:
		return r.scope.Allows(client)
	case x.unknown == UnknownAll:
		return !r.scope.isEmpty()
	}
	return false
}

// foundReason returns why a client gets r.
func foundReason(r *record, own bool, client string) Reason {
	switch {
	case own:
		return OwnNamespace
	case r.scope.everyone:
		return Canonical
	case client == "":
		return ClientUnknown
	}
	return ExportTo
}

// hiddenReason returns why a client does not see r.
func (x *Index) hiddenReason(r *record, client string) Reason {
	if x.plane != Ambient && x.resolver != nil && x.resolver.valid {
		if !x.resolver.Scope(Public, r.Namespace, r.ExportTo).Allows(client) {
			return ExportTo
		}
	}
	switch {
	case r.scope.everyone:
		return ClientUnknown
	case r.level == Namespace:
		return HiddenNamespace
	}
	return HiddenNone
}
