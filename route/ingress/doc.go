// Package ingress translates Kubernetes Ingresses into controller-independent
// route entries, and builds a route table from them.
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
// its annotations. The result is an [Entry] per route, which is plain data that
// can be printed, compared and stored. [Build] compiles the entries into a
// [route.Table] of values that the caller supplies.
//
// These functions are meant for configuration time. They allocate and take
// linear time, and their results are safe for concurrent use.
//
// # Handling a request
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
// # Problems
//
// An invalid Ingress does not stop the others. Dispatch and Build report each
// [Problem] with its location, a stable code and a suggested fix. A path whose
// rules do not compile answers 500, so that no broader route gets its requests.
//
// # Other objects
//
// Packages gateway and contour translate HTTPRoutes and HTTPProxies. HTTPRoutes
// need a separate table, because they match hosts with different
// [route.Options]. Try the tables in turn; [route.ErrNoRoute] leaves the URL
// unchanged.
//
// # Writing a rewriter
//
// Implement [Rewriter], or use [Each] if Ingresses do not affect one another.
// [Cluster.Claims], [Cluster.Paths] and [Cluster.Resolve] provide the common
// steps, and package ingresstest checks conformance. An external rewriter
// replaces the built-in one of the same name.
//
// # Reloading
//
// An entry's [Source] is unique within a [Result]. Use it as the key for state
// that should survive a reload, such as a picker.
package ingress
