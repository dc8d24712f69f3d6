// Package visibility decides which services of a mesh a client can discover,
// following Istio's serviceEntryVisibility.
//
// It is not access control. A hidden service is omitted, not blocked: lookups
// behave as if its entry did not exist, so that one team's entry for
// example.com does not affect other teams. A client that knows the address can
// still connect unless an AuthorizationPolicy forbids it, and hidden entries
// remain readable through the Kubernetes API and this package's listings.
//
//	config, err := visibility.ParseConfig(meshConfig) // JSON; for YAML, see below
//	…
//	exportTo, err := visibility.ParseDefaultExportTo(meshConfig)
//	…
//	resolver := visibility.Off(exportTo...) // config is nil: visibility is not configured
//	if config != nil {
//		resolver, err = visibility.Compile(config)
//	}
//	…
//	index, err := visibility.NewIndex(resolver, namespaceLabels, entries, nil)
//	…
//	ref, ok := index.LookupHost("api.example.com", clientNamespace)
//	if !ok { … } // forward the query upstream
//
// A [Config] also decodes from YAML, so it can be a field of your own configuration;
// see [Config.UnmarshalYAML]. Do not let viper, koanf or a TOML library fill it in. They skip its
// decoding, so even a correct file can make every service public without an error. The
// [examples] show how to use them.
//
// # Defaults
//
// As in Istio, a missing configuration ([Off]) or an unspecified visibility
// means Public. Unlike Istio, [ParseConfig] rejects misspelled fields and
// [Compile] rejects a partly invalid configuration; keep using the last valid
// Resolver.
//
// The zero [Config] makes every service Public too, and that is what you get if
// its part of a file is empty or missing. [Resolver.Warnings] reports it.
//
// A nil or zero [Resolver], [Scope] or [Index] shows nothing. By default, a
// client without a namespace sees nothing either, not even public services. To
// show it those, set [IndexOptions].Unknown to [UnknownPublic].
//
// # Policies
//
// The policies of a [Config] are evaluated in order against the labels of the
// entry's namespace. The first whose rules all match sets the visibility;
// otherwise the default applies. An [Index] resolves each namespace once.
//
// # Data planes
//
// How visibility combines with an entry's exportTo depends on the data plane:
//
//   - [Ambient], which is ztunnel, uses visibility and ignores exportTo.
//   - [Envoy] and [Gateway] use exportTo, intersected with the visibility if
//     applyToSidecars is set. Without it, even a None entry reaches sidecars.
//
// Kubernetes Services are always Public. The caller must omit namespaces that
// discoverySelectors exclude.
//
// Sidecar objects are not taken into account. Their egress.hosts can keep a host from a
// workload's sidecar although this package calls it visible.
//
// Ports are not modeled. Of two entries for one host in one namespace, [Index.Explain] calls one
// shadowed, although Istio can merge them and give a sidecar the ports of both.
//
// What a waypoint can reach is not modeled either. Istio 1.31 configures a waypoint like a
// gateway in its namespace, so it obeys exportTo, and without applyToSidecars it can get
// entries that are hidden from ztunnel. [Index.BindWaypoint] only says whether an entry may use
// a waypoint.
//
// # Lookups
//
// Among the entries for a host that it may see, a client gets the one in its
// own namespace, or else the canonical one. Precedence goes to Kubernetes
// Services, then the oldest entry, then namespace and name. See
// [Index.LookupHost], [Index.LookupDNS] and [Index.LookupAddr] for wildcards
// and prefixes. Lookups do not allocate, and hidden entries do not slow them
// down. [Index.With] updates an index incrementally.
//
// # Auditing
//
// [Index.Explain] traces a lookup, [Index.Audience] reports who can see an
// entry, and [Index.VisibleFrom] what a namespace can see. [Diff] previews a
// change of configuration, and [Index.Conditions] computes an entry's status.
//
// [examples]: https://github.com/readdress/readdress/blob/main/examples/config/README.md
package visibility
