// Package dialects turns Kubernetes objects into a Site, whichever ingress controller they
// were written for. A dialect is the annotations and objects of one controller.
//
// [Load] does that for a set of manifests. It is a shortcut for [Objects.Compile], which the
// readdress tool, the example gateway and the controller all use, with different [Options].
//
// Importing this package links every dialect. A program that needs only some can register
// them itself with [ingress.NewDispatcher].
//
// # Choosing a dialect
//
// The class of an Ingress selects its dialect. Two class names are ambiguous: nginx is used by
// ingress-nginx and by F5's controller, and haproxy by HAProxy Technologies' controller and by
// haproxy-ingress. The first of these rules that applies settles which is meant:
//
//  1. The spec.controller of the IngressClass, or Cluster.Classes, names the controller; see
//     [ingress.DialectOf].
//  2. If only one of the two controllers for nginx has a ConfigMap, the class means that one.
//     F5's is not chosen in this way if any Ingress has annotations of ingress-nginx.
//  3. The annotations of each Ingress decide. One that has those of both controllers, or of
//     neither, goes to ingress-nginx or to HAProxy Technologies' controller.
//
// An Ingress without a class gets the default IngressClass, or else the dialect of its
// annotations. If it has neither, and the rest of the manifests are written for just one
// controller, it gets that dialect, and otherwise the dialect haproxy. That controller is
// recognized by the classes and annotations in the manifests or, if there are none, by objects
// such as a Traefik Middleware or a controller's ConfigMap.
//
// GKE's controller has no dialect. Its annotations for a BackendConfig and for https get a
// warning if another dialect reads the Ingress. For Traefik's ingress-nginx provider, use the
// dialect nginx, but note that it also applies annotations that the provider skips.
//
// Strict mode derives a reverse mapping from each rewrite, to correct the redirects and cookies
// of responses. Compat mode does not, and that also holds for HTTPRoutes and BFE.
//
// # ConfigMaps
//
// A controller's ConfigMap is found by its usual name. One with such a name is used if it is
// empty or holds settings, and ignored if it holds only files, such as a dashboard for the
// controller. Its problems are reported once, at its own lines, and not for each Ingress.
//
// A controller may be installed several times, each time with its own ConfigMap. A ConfigMap
// belongs to the IngressClass that has the same labels app.kubernetes.io/name and
// app.kubernetes.io/instance. It then applies to all classes with the same spec.controller or,
// for F5's controller, to that class alone.
//
// For an Ingress of any other class, it is unclear which ConfigMap applies. It gets the first one,
// and answers 500 if another has a guard that the first lacks. All Ingresses of the controller are
// treated in that way if one of its ConfigMaps belongs to no class, or two belong to the same.
//
// # What cannot be applied
//
// An annotation that the controller does not read gets a warning that says whether it is unknown,
// was removed, or belongs in the ConfigMap. Annotations of other tools, such as cert-manager, are
// ignored. A guard that admits everyone has no effect, and one that is misspelled, or is
// meant for another controller, closes its paths as [ingress.Translation.Validate] describes.
//
// A path answers 500 if its redirect target is invalid or its backend does not speak HTTP.
// Timeouts in snippets, Traefik's ServersTransport and the sticky field of a TraefikService
// are not read.
//
// # Expansion
//
// Aliases, snippets and the like repeat the paths of an object, and each namespace has a budget for
// the routes that result. The manual [explains the budget] and what an object loses when it does
// not fit. [ingress.CodeExpansion] says what is counted, and Options.RouteBudget sets the size.
// These rarer repetitions are charged too:
//
//   - Hosts that an Ingress names, but for which no Ingress has paths. Those beyond the budget
//     are ignored.
//   - The blocks of a server-snippet, for each host. If they do not fit, the paths of that Ingress
//     answer 500, and so do the hosts beyond the budget.
//   - Those blocks for each alias. If they do not fit, no path of the host is served under the aliases.
//   - An HTTPProxy that is included more than once. The includes beyond the budget answer 500.
//   - In Compat mode for HAProxy and F5, the paths of wildcard hosts and of rules without a host,
//     which are copied to each host that falls back on them. Hosts beyond the budget do not fall back.
//
// Traefik's Middlewares and TraefikServices are read again for each reference to them, so their size
// counts each time. The first 8 KiB of each reference are free. Beyond those, a namespace may read
// 1 KiB for each route of its budget, which is about 24 MiB by default. The paths that do not fit
// answer 500.
//
// Exceeding the budget never opens a guarded path. If a path that does not fit has a guard, or
// may have one, no other route of its hosts forwards its requests to the same Service. That
// includes more specific routes, which are otherwise exceptions to a guard.
//
// With Options.DropIn, the paths of an Ingress that do not fit answer 503 instead of 500.
//
// Objects of two namespaces can multiply each other, as when one has aliases or a server-snippet
// for a host where the other has paths, or includes the other's HTTPProxy. Those routes are charged
// to both namespaces, each of which has a second budget for this purpose. One pair of namespaces
// may use half of it. A namespace can therefore use up neither what another needs for its own
// hosts, nor all that the other has for sharing hosts with a third.
//
// # Guards under other hosts
//
// To leave no way around a guard, a guarded path is repeated as a closed route under other hosts.
// For example, 10 guarded paths of *.example make 1,000 closed routes if 100 hosts below that
// wildcard have an open / to the same Service.
//
// A namespace can have about 256 such closed routes under one named host. Under all hosts together,
// it can have as many as its budget allows for ordinary routes, and another four for each route that
// it has. Past either limit, the remaining hosts are not checked path by path: all their routes to
// the guarded Services answer 500, with the error guard-bypass. Guard fewer paths under wildcards
// or, for the second limit, raise the budget.
//
// # Guarded paths that are not served
//
// If a guarded Ingress for admin.shop.example is rejected, or no dialect reads it, its requests would go to
// *.shop.example or to a rule without a host. So its guarded paths answer 500 if such a route would take them
// to the guarded Service, however specific that route is. This includes the Ingress's default backend and
// its aliases. The host's other paths still go to the wider host.
//
// A route to another Service usually keeps its requests. But on a Gateway, the path of an unserved guarded
// HTTPRoute is closed for all Services, and so is any unserved guarded path that is converted to an HTTPRoute.
//
// The backends and Middlewares of a rejected object are not read, so every Service of its namespace counts
// as guarded there, and any Middleware counts as a guard. If a BackendTLSPolicy has a duplicate key, all
// routes to its Service answer 500.
//
// # Controllers without a dialect
//
// A dialect serves an Ingress of AWS, GKE, OpenShift, APISIX, Higress, Skipper or YARP if its class is
// mapped, or if it also has annotations of that dialect. A guard of its own controller then closes its
// paths. The spec.controller of the IngressClass says whose Ingress it is, so provide that object if Higress
// has taken over the class nginx. Without it the name of the class decides, and a mapped class whose name
// says nothing may belong to any of them.
//
// A list of Skipper's filters, predicates or routes counts only if it names a guard, such as basicAuth or
// ClientIP. A BackendConfig or an ApisixPluginConfig counts if it has a guard or is missing. On another
// controller's Ingress, the name of a missing ApisixPluginConfig gets only a note.
//
// # The options of this module's programs
//
// To get the same routes as one of this module's programs, set the same [Options]:
//
//   - The readdress tool sets GuessListener, and either DropIn or RefuseLikeController.
//   - The example gateway sets Cluster.AssumePort, for Services that its file lacks.
//   - The controller uses Compat mode, and sets Enforce, RequireGrants, RequireGateways and
//     AppProtocol. It uses CheckBackend to check the Secrets for TLS to backends.
//
// [explains the budget]: https://github.com/readdress/readdress/blob/main/docs/gateway/dialects.md#expansion
package dialects
