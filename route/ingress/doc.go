// Package ingress defines the [Entry], which describes one route of a gateway as plain
// data: the requests that it matches, how they are rewritten, and where they go. It also
// translates Kubernetes Ingresses into entries.
//
// Most callers read entries from a YAML or JSON file, and serve them with packages site
// and sitehttp. That needs no Kubernetes:
//
//	var entries []ingress.Entry
//	err := json.Unmarshal([]byte(`[
//		{"host": "shop.example", "path": "/api", "strip_prefix": "/api", "upstream": "127.0.0.1:9001"},
//		{"host": "shop.example", "upstream": "127.0.0.1:9000"}
//	]`), &entries)
//	…
//	s, problems := site.New(entries, nil)
//	…
//	handler := sitehttp.New(s, nil)
//
// For YAML, call [github.com/readdress/readdress/rewrite/rewriteyaml.Unmarshal] in the same way. The
// manual lists [the keys of an entry file]. To serve Kubernetes manifests instead, read them with
// package manifests and pass them to dialects.Load, which returns a Site too.
//
// # Problems
//
// A mistake in one entry or object does not stop the others. Each is reported as a [Problem],
// with its location, a stable code and a suggested fix. Check its Severity, because some are
// only notes. A path whose rules do not compile answers 500, so that no broader route gets
// its requests. The exception is a mistake that may have lost a guard. The whole Site then
// answers 500, and its method Err says why.
//
// # Reloading
//
// The [Source] of an entry that a dialect has made is unique within its [Result]. Use it as
// the key for state that should survive a reload, such as a picker.
//
// # Translating Ingresses yourself
//
// A program that needs only some dialects, or has a proxy of its own, can take the steps
// one by one:
//
//	d, err := ingress.NewDispatcher(
//		ingress.Registration{Rewriter: nginx.New(nil)},
//		ingress.Registration{Rewriter: haproxy.New(nil)},
//	)
//	result := d.Dispatch(ingresses, cluster)   // entries and problems
//	table, problems := ingress.Build(result.Entries, cluster, newSite)
//
// Decode an [Ingress] with encoding/json, or read files with package manifests.
// A [Rewriter] translates one controller's annotations, called a dialect. A
// [Dispatcher] chooses the rewriter by the Ingress's class or, failing that,
// its annotations. [Build] compiles the entries into a [route.Table] of values
// that the caller supplies.
//
// These functions are meant for configuration time. They allocate, and their
// results are safe for concurrent use. Their time is linear in the number of objects,
// but a few kilobytes of hostile regular expressions can take seconds.
//
// Packages gateway and contour translate HTTPRoutes and HTTPProxies. HTTPRoutes
// need a separate table, because they match hosts with different
// [route.Options]. Try the tables in turn; [route.ErrNoRoute] leaves the URL
// unchanged.
//
// # Handling a request without package site
//
// The value that newSite returns usually holds the entry's [Compiled] and a
// picker for its backends. Given the client's clean URL:
//
//	u := client
//	s, _, err := table.Route(&u, request, program, scratch) // runs BeforeLocation; 404 or 400
//	status, location, err := s.Redirect.Answer(ingress.RedirectRequest{URL: client, Method: method})
//	if status != 0 { … } // send the redirect
//	_, err = s.Program.Apply(rewrite.AfterLocation, &u, scratch)
//	i, err := s.picker.Pick() // package split; 500 on error
//	attempt := u              // for each attempt
//	_, err = s.Forward[i].Apply(rewrite.Forward, &attempt, scratch)
//
// Respond with 400 if Apply or Answer fails. The proxy must also apply the body
// size limit and header operations of the [Entry], and then those of the
// [Backend].
//
// # Writing a rewriter
//
// Implement [Rewriter], or use [Each] if Ingresses do not affect one another.
// [Cluster.Claims], [Cluster.Paths] and [Cluster.Resolve] provide the common
// steps, and package ingresstest checks conformance. An external rewriter
// replaces the built-in one of the same name.
//
// The interface and the basic keys of an entry follow those of dekube, a tool that
// converts Kubernetes manifests to Docker Compose, so its entries can be read as they are.
//
// # Plumbing
//
// The following names are exported so that the other packages of this module can share
// them. A program should rarely need them:
//
//   - For keeping requests from going around a guard: [Protection], [Entry.Protection],
//     [Entry.WeakerThan], [Entry.Exposes], [Target], [Backend.Target], [Backend.Targets],
//     [Translation.Protect], [Translation].Outside and [Cluster].DeferProtection. A Dispatcher
//     and package dialects apply this protection by themselves.
//   - For recognising what dialects add: [Role], [Entry].Role and [KindController].
//   - For opening a stored entry once its guards are enforced: [Backend].AwaitsEnforcers.
//   - For comparing and converting entries: [Setting.Affects], [Entry].Defaults,
//     [Backend].Defaults and [CORS.Cut].
//
// [the keys of an entry file]: https://github.com/readdress/readdress/blob/main/docs/gateway/entries.md#the-keys-of-an-entry-file
package ingress
