// Package dialects loads the objects of all dialects into a Site. The readdress
// tool, the example gateway and the controller all use [Objects.Compile], and differ
// only in their [Options]. [Load] is the shortcut for a set of manifests.
//
// It links every dialect. A program that needs only some can register them itself
// with [ingress.NewDispatcher].
//
// # Choosing a dialect
//
// The spec.controller of an IngressClass says which controller the class nginx or haproxy
// means, and so does Cluster.Classes; see [ingress.DialectOf]. Failing that, nginx goes to
// the only one of its two controllers that has a ConfigMap, though not to F5 if any Ingress
// has annotations of ingress-nginx. Otherwise the annotations of each Ingress decide, and
// one with both prefixes or neither goes to ingress-nginx or HAProxy Technologies.
//
// An Ingress without a class gets the default IngressClass, or else the dialect of its
// annotations. If it has neither, it goes to the only controller that the manifests point
// to, and otherwise to haproxy. Classes and annotations count first, and without them
// objects such as a Middleware or a controller's ConfigMap.
//
// GKE's controller has no dialect, but its backend-config and https settings get a warning
// under other classes. For Traefik's ingress-nginx provider use the dialect nginx, which
// also applies annotations that the provider skips.
//
// For HTTPRoutes and BFE too, Compat leaves out the reverse mapping of rewrites.
//
// # ConfigMaps
//
// A ConfigMap with a controller's usual name counts if it is empty or holds settings, and
// not if it holds only files, as a dashboard does. Its problems are reported once, at its
// own lines.
//
// A controller may be installed several times. If each of its ConfigMaps has the labels
// app.kubernetes.io/name and app.kubernetes.io/instance of an IngressClass, it applies to the
// classes with that spec.controller, or for F5's controller to that class alone. Every other Ingress
// gets the first ConfigMap, and answers 500 if another has a guard that the first lacks. So do all
// Ingresses if a ConfigMap has no class, or if two have the same.
//
// # What cannot be applied
//
// A name that the controller does not read gets a warning that says whether it is unknown,
// was removed, or belongs in the ConfigMap. Annotations of other tools, such as
// cert-manager, are ignored. A guard that admits everyone has no effect, and one for
// another controller gets a warning that the path is open.
//
// A path answers 500 if its redirect target is invalid or its backend does not speak HTTP.
// Timeouts in snippets, Traefik's ServersTransport and the sticky field of a TraefikService
// are not read.
//
// # Expansion
//
// Each namespace has a budget for the routes that its objects multiply; see
// [ingress.CodeExpansion] and Options.RouteBudget. Where the excess has or may have a guard, no
// other route of its hosts takes those requests to its Service, not even a more specific one.
// With Options.DropIn, the excess of an Ingress answers 503 in place of 500.
// The oldest object that draws on the budget may exceed it, if each kind of repetition stays
// within half of it.
//
// Objects of two namespaces can multiply together, as when one has aliases or a server-snippet
// for a host where the other has paths, or includes the other's HTTPProxy. That is paid from a
// second budget of each, of which one pair may use half. No namespace can therefore use up what
// another needs for the hosts that it has to itself, or all that it needs for a third.
//
// # The options of this module's programs
//
//   - The tool sets GuessListener, and either DropIn or RefuseLikeController.
//   - The example gateway sets Cluster.AssumePort, for Services that its file lacks.
//   - The controller uses Compat, and sets Enforce, RequireGrants, RequireGateways,
//     AppProtocol, and CheckBackend for the Secrets of upstream TLS.
package dialects
