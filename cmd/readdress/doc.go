// Readdress shows how Kubernetes manifests route and rewrite requests.
//
// Usage:
//
//	readdress explain -f FILE… URL       trace how a request is routed and rewritten
//	readdress play [-f FILE…]            try manifests and URLs in a browser
//	readdress lint FILE…                 report problems in manifests
//	readdress test TABLE…                check requests against expected results
//	readdress diff A B [URL…]            find requests that two configurations handle differently
//	readdress convert -to FORMAT FILE…   convert manifests to another format
//	readdress batch                      answer JSON queries, one per line
//	readdress codes [CODE]               list the diagnostic codes, or explain one
//	readdress completion bash|zsh|fish   print a completion script for a shell
//	readdress version                    print the version
//	readdress help [COMMAND]             list the commands, or describe one
//
// It reads Ingresses for ingress-nginx, F5 NGINX, HAProxy, Traefik, Contour, Kong and BFE,
// HTTPRoutes, HTTPProxies and the objects that they refer to. Input is YAML or
// JSON from files, folders or standard input ("-"). No cluster is needed.
//
// The exit status is 0 for success, 1 for findings (errors, warnings, failed
// tests, differences or an undecided diff) and 2 for unusable input or arguments.
//
// "readdress COMMAND -h" lists a command's flags. The manual is docs/gateway/tool.md in
// the repository, and the schema folder describes the JSON formats. Set NO_COLOR to
// disable colour. On a terminal, long work shows its progress on standard error.
//
// For completion, add one line to your shell's startup file. In zsh, it goes after compinit.
//
//	eval "$(readdress completion bash)"
//	eval "$(readdress completion zsh)"
//	readdress completion fish | source
//
// # Input
//
// Requests are routed by Ingresses first, then HTTPRoutes, then HTTPProxies. Package
// dialects says which dialect an Ingress gets; explain states an assumption about that, and
// lint and test do so in the note no-class.
//
// A request reaches the listener for its scheme, port and host. If a Gateway does not
// listen on the URL's port, its lowest port for that scheme is assumed, since load
// balancers map ports. Among several Gateways, the one whose route names the host most
// closely answers. Without any Gateway, the note gateway-inferred states a guess.
//
// In a folder, files that are not manifests are skipped, and an unreadable one is reported
// as manifest-unreadable. A file that is named on the command line must be readable. Beside
// a HelmRelease or an Argo CD Application, a missing Service is only a note, and lint says
// on standard error if it has checked no route. diff and convert need every route, so they
// exit with 2 if a skipped file, a template or a kustomization may affect one.
//
// Below a kustomization that gets a note or a warning, lint says once that it should be rendered,
// in place of its findings about hosts, ports and missing objects, and about duplicates that
// rendering may separate. Files that a kustomization names as patches are skipped.
//
// Files of rules and entries are recognised by their content, and may be UTF-8 or UTF-16.
// Like manifests, they are limited to 256 MiB. Entries are numbered from 0.
//
// # Explain
//
// The URL is used exactly as typed, and its scheme defaults to http. A line marked
// "dropped" names each file, object or path that could have taken the request but is left
// out because of a problem. Policies are listed as enforced, handled or unenforced.
// For a rule file, text output shows ten warnings of each code, and -json shows all.
//
// The file of -visibility may be a mesh configuration, an IstioOperator, the istio ConfigMap,
// or Helm values or a HelmRelease with meshConfig, which may be below istiod or pilot. The data
// plane ambient, which stands for ztunnel and not for waypoints, ignores exportTo, while
// sidecar and gateway obey it. Among competing ServiceEntries the oldest wins, and one without
// a creationTimestamp counts as the newest. The mesh's discoverySelectors are not applied, and
// a note on standard error says so if it has any, so leave out the objects of the namespaces that
// they exclude. Sidecar objects are not applied either, and the answer names them.
//
// # Play
//
// A file may hold manifests, rules or an Istio mesh configuration, up to 4 MiB in all.
// Files are read once. A key in the printed URL keeps them from the machine's other users,
// and the server refuses a foreign Host or Origin. Migrate is slower than Trace, because it
// compares thousands of requests. The option -enforce applies only to Trace.
//
// To publish the page on any web host, run this in a clone. The engine then runs in the browser,
// as WebAssembly that is a download of about 7.7 MB.
//
//	go run ./cmd/readdress/internal/play/static FOLDER
//
// # Lint
//
// Columns count bytes, and column+n means n bytes into the value that starts there. Text
// output shows ten findings of each code and level, unless -all is set. For SARIF, name the
// files by paths that are relative to the repository's root.
//
// Each file of rules is checked on its own, also beside manifests. A redirect that loops, leads to an
// invalid address or leaves a request with 500 is a warning in entries, and at most a note in manifests.
//
// The search for an open-path covers all classes and kinds, in the order of each route's
// own controller. It therefore finds a broader route that is tried before the guard, and an
// open /admin/ beside a guard for exactly /admin. All ports of a Service count as one
// backend, and so do Services whose selectors have the same pods, and ExternalNames for
// them. A route with a login or an allow-list of its own is not open, unless that list is
// merely wider.
//
// With -keep-controller, lint cannot check the inside of what it leaves out, but it reports
// an invalid source range or a guard for another controller. Helm, Flux and kubectl choose
// the namespace of an object that has none, so a finding that depends on it is only a note.
// So is one about GKE's annotations on an Ingress that GKE may serve. The CA of a BackendTLSPolicy
// may be one that a Certificate of cert-manager or a Bundle of trust-manager among the files will
// write. Omit the flag if a proxy built on this library is to serve the manifests.
//
// # Test
//
// Each dropped file, object or path is named with its problem, and counts as not exercised
// unless its kind is never read. An unreadable file that looks like a routing object fails
// the table. A table names a file of entries under "manifests". Every failure is listed, but
// only the first 100 get their causes and, with -v, their traces. The expectations backend and
// backends fail if the proxy answers in place of such a backend, unless the case expects that status.
// If a route has both an address list and a login, test assumes a client that gets as far as the login.
//
// # Diff
//
// Routes are compared exactly. The rules for other fields and objects are tested and not proved, so a
// proof does not replace a review.
//
// Policies count even if they are -handled, so a login that was deleted, changed, or moved to another
// backend or behind a limit is a difference. Headers are compared by their effect, also on mirrors and
// error pages, and CORS by what a browser would permit. A default that only one side's controller has
// is stated once. The names of objects other than classes and Gateways do not matter, and a route
// that moves to another one is undecided if it behaves alike. If no route was compared and there is
// no proof, the exit status is 2. With -converted or -target, what needs a person stays undecided.
//
// If -mode is not given, manifests are compared in both modes, which takes twice as long. The
// verdict and the exit status are those of Strict mode. If Compat mode has another verdict, a
// note says so, or the field compatVerdict with -json.
//
// A route that both sides close, that is unread or hidden, or whose expressions overlap in too
// many ways prevents a proof if it changes, or if a change can meet its requests: one to an
// object for an overlapping host, to what such an object names, or to a setting for all hosts.
// With -converted or -target, and in files of entries, it always does. Aliases and the hosts
// under tls count for the overlap, and so does a shared Service if either Ingress has an annotation
// for the whole backend, such as load-balance or any of HAProxy's. An unread route is taken to serve
// all hosts if it names none, has a default backend, writes its host as a variable or an expression,
// or refers to another route or to that route's upstream.
//
// Those hosts and names come from the objects' text, because the loader knows nothing about objects
// that it rejects. Paths are ignored, because controllers have settings that apply to a whole host,
// and because diff does not know how an unread route matches.
//
// There is no proof if a host's certificate changes, even if only a wildcard, a rule without a host or
// a default backend serves that host. Except after a conversion, each class has to keep the certificates
// of its own hosts, whatever other classes and Gateways have. Nor is there a proof if the Gateways
// listen on different ports and -listen-port does not choose one, or if the two agree only because
// readdress keeps a broader route from a guarded path, which another controller may not do.
//
// Requests are generated only for what the proof leaves open, for files of rules, or if -n
// asks for them. Lists and logs may be UTF-8 or UTF-16, and their blank lines, comments and
// fragments are ignored. A side may be BFE's rewrite.data, of which only the forwarded URL
// is compared.
//
// The time for a list of rules or entries is about proportional to its length. A Last rule is
// compared only with those that can match the same URL, so diff proves that a list was merely
// reordered. That can remain undecided for hundreds of expressions that begin with the same text,
// or lack ^. For a file of more than 250 rules, diff generates one request for each rule, and near
// misses for only a few.
//
// After a conversion, the Gateway's class and address are yours to choose. So are its ports, as long
// as each scheme has one that the load balancer forwards to.
//
// # Which objects count
//
// A changed, added or removed object prevents a proof by diff, unless readdress reads it exactly or
// it cannot affect a request. Of the kinds that it reads, these parts have to be the same on both
// sides: ignored annotations, snippets, most keys of a controller's ConfigMap, the targets of
// Services, and the fields of Middlewares, Gateways and policies that no route shows. Status never
// counts. The rest counts as follows:
//
//   - Workloads, Jobs, autoscalers, disruption budgets, RBAC, volumes, quotas and monitoring kinds
//     count if they belong to a controller's installation. Those of a backend may change, even so
//     that a Service gets other pods or none. A workload of another kind, such as a Rollout,
//     needs -harmless.
//   - A ConfigMap, Secret, Middleware or Service counts if a route or an object that counts names
//     it, as a controller's flag or valuesFrom does. A Service with an outside address and no route
//     always counts.
//   - Beside a HelmRelease, a HelmChart, a helmfile or a data file with "values" in its path, every Service,
//     Secret, ConfigMap, Middleware, class and ReferenceGrant counts. So does that file and, beside a release,
//     every YAML or JSON file without objects.
//   - The values of an unread object look like routes below a key that has ingress, route or gateway
//     in its name, unless they are below image or in a NetworkPolicy. What they name counts, and so do
//     all IngressClasses and ReferenceGrants.
//   - A route that another shadows counts as a whole, and so do a host's second certificate and the
//     name of the winner, unless both objects have a creationTimestamp.
//   - An annotation counts if routes show only a part of its effect, as with nginx.org/websocket-services,
//     or proxy-next-upstream with invalid_header. A snippet that closes its route counts with its comments
//     and white space. A route of an HTTPProxy that has such a field must not move into an include that
//     takes over its prefix.
//   - The paths under a limit count, and so does an object in which kubectl reads a << differently.
//   - A Namespace counts by its annotations, by the labels that a selector asks for, and if it is
//     removed while objects remain in it.
//   - Any other kind always counts. Examples are HelmRelease, Certificate, SealedSecret and NetworkPolicy.
//   - An object that Kubernetes would reject counts if it changes. diff finds what lint does, and
//     invalid names and labels, but it is no substitute for kubectl apply --dry-run=server.
//   - The folder of a route or an object counts, because folders may be for different clusters. That of
//     a backend's workload does not, and all folders below a plain kustomization count as one.
//   - A version in apiVersion counts unless clusters commonly serve it, as they do v1 and v1beta1
//     of HTTPRoutes and Gateways.
//   - The name of a listener, a rule, or a Service port that a route uses counts if another object
//     has it in sectionName. That of a port also counts by the protocol that Istio takes from its
//     beginning, as in grpc-orders.
//   - The labels of a route or of a workload's pods count if the selector of a policy or a
//     controller's flag may ask for them.
//
// Beside a kustomization that is not plain, a Chart.yaml, a Flux Kustomization or
// an Application of Argo CD, everything counts: all files of two folders but those of Git, or all objects of
// two files or pipes. No exemption changes that.
//
// A controller's installation is recognised by its names, namespace, labels, chart, image and
// flags, and includes what selects, scales, limits or authorizes its pods. All of it counts, even a
// nodePort, apart from a number of pods other than 0. That holds for the controllers that have a
// dialect, and for Envoy Gateway, NGINX Gateway Fabric, Istio, Cilium, Emissary, APISIX, kgateway,
// Gloo, AWS's Load Balancer Controller, MetalLB and cloudflared. Any other proxy passes for a backend.
//
// # Exemptions
//
// The flag -harmless of diff takes an annotation, a kind, or a kind of one API group, such as
// Service.serving.knative.dev. It refuses guards, the kinds that readdress reads, and all annotations
// of ingress controllers and load balancers. These still count although their kind is exempt:
//
//   - a controller's installation, such as its own HelmRelease, and what its flags name;
//   - an object that writes the Secret of a guard, and a policy that lint reports as a guard;
//   - a controller's annotations, source ranges, and whole manifests of routes or Middlewares that
//     are embedded in the object, as well as the objects that they name;
//   - the object's values that look like routes, the namespace to which it deploys them, and what
//     they name.
//
// Some annotations need no flag: readdress/ignore, those without a prefix, and those of kubectl,
// Helm, Argo, Flux, Rancher and Prometheus, with their subdomains. Among those, the ones that
// decide whether an object is deployed still count, such as helm.sh/hook.
//
// # Convert
//
// A writer cannot foresee how every pair of routes interacts, so convert always compares
// its output with the source. With -verify the source is read in Compat mode, whichever
// mode wrote the output. With -json, standard output has one object with the output,
// diagnostics, notes, the worst verdict, and that of each of the objects.
//
// Without -target, the output has only objects of the Gateway API, so a rewrite becomes a
// case-sensitive ReplacePrefixMatch. On an existing Gateway, routes for one scheme attach
// to port 80 or 443, unless -http-listener and -https-listener are set. A guard in -handled
// is converted as open and reported, because the user has said that the new proxy enforces
// it. An allow-list that admits everyone, such as that of cert-manager's solver, needs
// nothing, and ACME challenges stay on http. Fixed responses and header templates cannot be
// written, and are reported. A note names each port to which the output redirects one of its own
// hosts without listening there; without -gateway-class, the Gateway is taken to have 80 and 443.
//
// An Ingress without a class is read as HAProxy's if nothing in the files points to one controller.
// HAProxy redirects to https on port 8443, which would be wrong for any other, so convert writes the
// redirect without that port and gives no proof. If the class really is HAProxy's, Compat mode keeps
// the port.
//
// For a Service that is not in the files, convert knows only the port that the Ingress names. It then
// cannot warn of an ExternalName, a UDP port or an appProtocol. If it asks you to list a TCP port
// first, use kubectl apply --server-side, because a plain apply mixes up ports that share a number.
//
// The open prefix /api could take the requests of the guarded /.*/actuator. convert checks
// the order of the implementation that -target or -gateway-class names, or else every order
// that it knows. It first tries to write the open path as an expression that comes later.
// If that could still lead to the guarded Service, or the paths are too complex to decide,
// the open path gets no backends. On a host with a guard, expressions begin with (?s), so
// that a decoded %0A does not make a request miss its rule.
//
// Traefik ranks paths before hosts, so /api of a wildcard or of all hosts takes requests
// from / of a named host, and it breaks ties between HTTPRoutes at random. For Traefik,
// convert therefore closes a path that would take the requests of a guard, and reports
// other objects that lose requests as different. Rules with "satisfy: any" or client
// certificates get no backends. Neither do those that need a Middleware in a namespace with
// "--" in its name, where Traefik cannot find one.
//
// # Batch
//
// Options such as headers, response, enforce, drop_in, route_budget, client and config_maps apply only to
// manifests, and work like the flags of explain. Likely mistakes in rules are listed in
// the answer's diagnostics. The lines are UTF-8, or UTF-16 with a byte-order mark. Invalid
// UTF-8, escapes of half a character, and duplicate or miscased keys are rejected.
package main
