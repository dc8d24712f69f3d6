package dialect

// This file reads the annotations of an Ingress or a Service against a controller's Table, which has a Row for
// each annotation. Keys begin with one of the controller's prefixes, or with a sharedPrefix that several read.
// Find classifies the keys, as these of ingress-nginx, and Apply then acts on the supported ones:
//
//	ssl-redirect   supported: Apply passes the value to the Read function of its row
//	auth-url       a guard, which keeps clients out: unless the proxy enforces it, the path is closed (500)
//	ssl-redirct    no row: it gets a warning
//
// That is the main line. Most other functions only choose the message for a key that is not applied.

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// A Reader reads the annotations of one object. S is the state that the functions of the rows fill in. A
// dialect (the package for one controller) embeds a Reader in that state, calls Open or Find, and then Apply.
type Reader[S any] struct {
	Report
	Table *Table[S]
	// Handled are the names or keys of the annotations that the caller enforces. They are not read or reported.
	Handled []string
	// Verbatim makes white space around a boolean or a number an error.
	Verbatim bool
	// AnyNamespace lets policies name the Secrets of other namespaces.
	AnyNamespace bool
	// Owner is passed on to the Policy functions of rows.
	Owner any
	// Budget is shared with the readers of the Services.
	Budget *Budget
	// Namesake returns another controller that uses the same name for its IngressClass, if that may be the
	// one that is meant. It is called only for a warning. Both it and its result may be nil.
	Namesake func() *Table[S]

	found        []found // sorted by row and name
	unknown      int     // counts unknown names, to limit the search for suggestions
	config       *Config
	cluster      *ingress.Cluster
	rules        []ingress.Rule      // of the Ingress that Open was called for
	ofIngress    map[string]string   // the annotations that Open found on the Ingress
	readsService bool                // OpenService was called, so a Service's annotations are being read
	ofServices   []map[string]string // the annotations of those Services of the Ingress that have any
}

// A found is an annotation that has a row.
type found struct {
	Value
	spelling
	converted bool
}

// Open calls Find for an Ingress, and returns its paths. Its two loops serve a side task: the first collects
// the annotations of the paths' Services, and the second warns about other controllers' guards among them.
func (r *Reader[S]) Open(in *ingress.Ingress, c *ingress.Cluster) []ingress.PathRule {
	r.Source, r.ofIngress, r.cluster = in.Source(), in.Annotations, c
	r.rules = in.Rules
	r.Budget = budgetOf(in, r.Report, c, r.Table.Name)
	paths, problems := c.Paths(in)
	r.Out.Problems = append(r.Out.Problems, problems...)
	var annotated []*ingress.PathRule // the first path of each Service in r.ofServices
	seen := make(map[string]bool)
	for i := 0; i < len(paths) && c != nil && c.Service != nil; i++ {
		if s := paths[i].Backend.Service; !seen[s.Name] {
			seen[s.Name] = true
			if found := ServiceAnnotations(c, s); len(found) > 0 {
				annotated, r.ofServices = append(annotated, &paths[i]), append(r.ofServices, found)
			}
		}
	}
	// Find gets in.Annotations, less two rare kinds. closeForCloud takes out the guards for a cloud's load balancer,
	// which close the paths. WithoutOpenPlugins takes out a reference to plugins of APISIX that keep nobody out.
	cloud := cloudClassOf(in, c)
	r.closeForClass(cloud)
	r.Find(Ingress, r.closeForCloud(cloud, Ingress, WithoutOpenPlugins(in, c)))
	for i, p := range annotated {
		r.Where = "on Service " + p.Backend.Service.Name + ": "
		others := maps.Clone(r.closeForCloud(cloud, Service, r.ofServices[i]))
		maps.DeleteFunc(others, func(key, _ string) bool { // skip this controller's own guards; see OpenService
			s, ok := r.Table.byKey[key]
			return ok && r.Table.Rows[s.row].On&Service != 0 && r.Table.Rows[s.row].Class.Outcome() == class.Closed
		})
		report := r.For(p.Source)
		report.Leftovers(r.Table.Controller, Service, others, r.Handled) // warns about other controllers' guards
		r.Where = ""
	}
	return paths
}

// OpenService turns a copy of an Ingress's reader into the reader of the Service of one of its paths.
func (r *Reader[S]) OpenService(p *ingress.PathRule, annotations map[string]string) {
	r.Source, r.Where, r.readsService = p.Source, "on Service "+p.Backend.Service.Name+": ", true
	r.Find(Service, annotations)
}

// Handles reports whether the caller enforces the named annotation.
func (r *Reader[S]) Handles(name string) bool { return r.isHandled(name, name) }

// reenablesGuard reports whether row, on a Service, switches on a guard that the Ingress has switched off.
func (r *Reader[S]) reenablesGuard(row *Row[S]) bool {
	isSwitchOfService := r.readsService && row.Off != nil
	if !isSwitchOfService || r.Handles(row.With) {
		return false
	}
	setOnIngress := func(key string) bool { return r.ofIngress[key] != "" }
	return r.Table.switchedOff(row.With, r.ofIngress) && slices.ContainsFunc(r.Table.keys(row.With, nil), setOnIngress)
}

// Find keeps the supported annotations of an object for Get and Apply, and reports all others.
func (r *Reader[S]) Find(on Scope, annotations map[string]string) {
	t := r.Table
	keys := make([]string, 0, 16)
	for key := range annotations {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	settled := r.offerAll(on, keys, annotations) // asks the proxy to enforce the guards and limits
	r.found = make([]found, 0, len(keys))
	for _, key := range keys {
		s, name, ok := t.lookup(key)
		v := Value{Key: key, Name: name, Set: true, Raw: annotations[key], Text: strings.TrimSpace(annotations[key])}
		switch {
		case r.isHandled(key, name), slices.Contains(settled, key): // the caller enforces it, or offerAll has dealt with it
		case !ok: // no row
			r.reportKeyWithoutRow(on, key, annotations)
		case v.Text == "" && !t.KeepBlank:
		case t.Rows[s.row].On == ConfigMap:
			r.warnUnknown(on, v.Origin(), fmt.Sprintf(onlyInConfigMap, t.Name))
		case t.Rows[s.row].On&on == 0: // on an Ingress instead of a Service, or the reverse
			r.Warn(t.Codes.Misplaced, v.Origin(), "%s does not read this annotation here: move it to the %v", t.Name, t.Rows[s.row].On&^ConfigMap)
		case t.Main(&t.Rows[s.row]).Read == nil: // neither it nor the annotation whose option it is has a function
			r.reportUnsupported(on, &t.Rows[s.row], v, annotations)
		default:
			v.Class = t.Rows[s.row].Class
			r.found = append(r.found, found{Value: v, spelling: s})
		}
	}
	r.dropDuplicates()
}

// isHandled reports whether Handled names a key, under any of the prefixes.
func (r *Reader[S]) isHandled(key, rowName string) bool {
	return slices.ContainsFunc(r.Handled, func(handled string) bool {
		_, name := cutPrefix(key, r.Table.Prefixes)
		_, handled = cutPrefix(handled, r.Table.Prefixes)
		return handled == name || handled == rowName && rowName != ""
	})
}

// reportKeyWithoutRow reports a key that the controller does not know, if it seems meant to have an effect. The
// usual case is the third, a typo such as ssl-redirct. The others are for the keys of other controllers, such as
// APISIX or that of Google's GKE (gce). The first case that fits decides, and an empty case adds no report.
func (r *Reader[S]) reportKeyWithoutRow(on Scope, key string, annotations map[string]string) {
	t, at := r.Table, rewrite.Origin{Key: key}
	prefix, name := cutPrefix(strings.ToLower(key), t.Prefixes)
	short, isShared := strings.CutPrefix(key, sharedPrefix)
	_, hasRow := t.byName[short]
	switch {
	case on == Ingress && r.namesUnknownPlugins(key, annotations[key]):
		r.Note(codeForeign, at, "%s does not run the plugins of APISIX, so the path is open: "+
			"if one of them keeps clients out, use this controller's own access control", t.Name)
	case on == Ingress && r.warnForeignGuard(t.Controller, on, key, annotations), isShared && slices.Contains(gceStatus, short):
		// warnForeignGuard returns true if it has warned. The keys in gceStatus only record a status.
	case prefix != "" || hasPrefix(key, t.Labels): // under one of the controller's own prefixes
		r.unknownName(on, at, name, annotations)
	case r.readsService || isCoveredGuard(on, key): // Open reports the foreign guards of Services
	case hasPrefix(key, t.Foreign):
		r.Warn(codeForeign, at, "this annotation belongs to another controller and is ignored: use one that begins with %s", t.Prefixes[0])
	case on != Ingress: // the remaining hints are only for Ingresses
	case isShared && hasRow && !t.has(short, annotations): // charts for several controllers set both
		r.Warn(codeForeign, at, "%s does not read this prefix: write %s", t.Name, t.keys(short, nil)[0])
	case !isShared && t.intendedKey(key) != "":
		p := r.Warn(t.Codes.Unknown, at, "%s does not read this prefix: did you mean %s?", t.Name, t.intendedKey(key))
		p.Nature, p.Err = ingress.Mistake, misspelledGuard(key, t.intendedKey(key), annotations)
	case gceForcesHTTPS(key, annotations[key]):
		r.Warn(codeForeign, at, "this can keep http out in %s, but %s does not read it: if that is to serve the Ingress, use its own redirect to https", gce.Name, t.Name)
	case looksLikeGuard(key, annotations[key]):
		r.Note(codeForeign, at, "%s has the name of a guard, but %s does not read it, so the path is open: "+
			"if it keeps clients out today, use this controller's own access control", key, t.Name)
	}
}

// intendedKey returns the key that was meant if only the prefix of key is mistyped.
// For a guard it is enough that the prefix begins like the controller's.
func (t *Table[S]) intendedKey(key string) string {
	domain, name, _ := strings.Cut(key, "/")
	s, rowName, ok := t.lookup(t.Prefixes[0] + name)
	if !ok || !strings.EqualFold(rowName, name) { // an alias can be a name that the controller does not read
		return ""
	}
	vendor, _, _ := strings.Cut(domain, ".")
	if names.Edits(t.Prefixes[0], domain+"/") <= 2 || t.Rows[s.row].Class == class.Guard && strings.HasPrefix(t.Prefixes[0], vendor+".") {
		return t.Prefixes[0] + rowName
	}
	return ""
}

func (r *Reader[S]) unknownName(on Scope, at rewrite.Origin, name string, annotations map[string]string) {
	t, advice, nature := r.Table, replaceUnknown, r.Table.Codes.Unknown.Nature()
	if why := t.whyUnread(name); why != "" {
		r.warnUnknown(on, at, why)
		return
	}
	var lost error
	r.unknown++
	if r.unknown <= maxSuggestions {
		if t.Misnomers[name] != "" || names.Nearest(name, t.names) != "" {
			nature = ingress.Mistake
		}
		advice = r.adviseName(on, name)
		if meant := t.meantName(name, t.names); meant != "" {
			lost = misspelledGuard(at.Key, t.keys(meant, nil)[0], annotations)
		}
	}
	if hasPrefix(strings.ToLower(at.Key), t.Rejected) {
		r.Fail(class.Guard, t.Codes.Unknown, at, "%s has no such annotation and rejects the object (%s)", t.Name, advice)
		return
	}
	p := r.warnUnknown(on, at, t.Name+" has no such annotation: "+advice)
	p.Nature, p.Err = nature, cmp.Or(lost, p.Err)
}

// misspelledGuard returns the cause of a problem with key if the key that was meant is a guard, and otherwise nil.
// Charts often write both, and then nothing is lost.
func misspelledGuard(key, meant string, annotations map[string]string) error {
	if annotations[meant] != "" || !refusesClients(meant, annotations[key]) {
		return nil
	}
	return &cause.UnreadGuard{Key: key, Value: annotations[key], IsMisspelled: true}
}

// warnUnknown warns of an unknown annotation. If the Namesake controller reads the annotation, the warning first
// suggests that the user meant that controller.
func (r *Reader[S]) warnUnknown(on Scope, at rewrite.Origin, detail string) *ingress.Problem {
	if r.Namesake == nil || !r.Namesake().reads(on, at.Key) {
		return r.Warn(r.Table.Codes.Unknown, at, "%s", detail)
	}
	return r.Warn(r.Table.Codes.Unknown, at, "the class can also mean %s, which reads this annotation: if that is your controller, "+
		"provide its IngressClass, or %[3]v (its dialect is %[1]s); otherwise, %[2]s", r.Namesake().Name, detail, ingress.Suggest(ingress.OptionClasses))
}

// isCoveredGuard reports whether key is only a guard, so that warnForeignGuard says all there is to say.
func isCoveredGuard(on Scope, key string) bool {
	return slices.ContainsFunc(guards[key], func(g guard) bool { return g.row.Class != class.Snippet && cmp.Or(g.row.On, Ingress)&on != 0 })
}

// reportUnsupported handles an annotation that has a row, but no function that reads it. In the default case,
// the row's class decides whether the path is served, left out or closed. The cases before it are exceptions.
// An "option", such as auth-signin, only configures the main annotation that row.With names, auth-url.
func (r *Reader[S]) reportUnsupported(on Scope, row *Row[S], v Value, annotations map[string]string) {
	t := r.Table
	switch outcome := row.Class.Outcome(); {
	case outcome == class.Served:
		r.Note(t.Codes.Ignored, v.Origin(), "this annotation is ignored: it does not affect routing or rewriting")
	case row.isOff(v.Text), t.isDisabled(row, annotations): // it asks for nothing, or an option switches it off
	case row.Borrowed && !strings.HasPrefix(v.Key, sharedPrefix): // another controller's guard, under this one's prefix
		_, name := cutPrefix(v.Key, t.Prefixes)
		r.Fail(row.Class, t.Codes.Closed, v.Origin(), "%s has no such annotation, so there it keeps nobody out (%s)",
			t.Name, r.adviseName(on, name)).Nature = ingress.Mistake
	case row.With != "" && !r.readsService && !t.has(row.With, annotations) && r.warnForeignGuard(t.Controller, row.On, v.Key, annotations):
		// Without its main annotation, an option can be another controller's guard. The condition has warned.
	case row.With != "" && !r.reenablesGuard(row): // the main annotation decides the outcome
		r.Note(t.Codes.Ignored, v.Origin(), "this annotation is ignored: it only configures %s", row.With)
	default:
		code := [...]ingress.Code{class.Warned: t.Codes.Unsupported, class.Omitted: t.Codes.Omitted, class.Closed: t.Codes.Closed}[outcome]
		advice := ""
		if row.Type == AllowList && row.isOff(v.Text+",::/0") {
			advice = "add ::/0 to admit IPv6 clients too, or "
		}
		fault, nature := "", ingress.Unsupported
		if row.Type != nil && row.Policy == nil { // a policy checks its own value
			if _, valid := row.Type.Parse(v.Text); !valid {
				fault, nature = fmt.Sprintf("%.64q is not a valid value (write %s), and ", v.Text, row.Type.Want), ingress.Mistake
			}
		}
		r.Fail(row.Class, cmp.Or(row.Code, code), v.Origin(), "%sthis annotation is unsupported (%s): %s%v",
			fault, row.Class.Effect(), advice, r.EnforceOrHandle(row.Class, v.Origin(), "")).Nature = nature
	}
}

// dropDuplicates sorts what was found, and keeps the best key of each name.
func (r *Reader[S]) dropDuplicates() {
	slices.SortStableFunc(r.found, func(a, b found) int {
		return cmp.Or(a.row-b.row, strings.Compare(a.Name, b.Name), a.rank-b.rank)
	})
	kept := r.found[:0]
	for _, f := range r.found {
		if n := len(kept); n > 0 && kept[n-1].Name == f.Name {
			r.Warn(r.Table.Codes.Duplicate, f.Origin(), "%s is set twice and %s wins: check that its value is the one that you mean, and remove this one", f.Name, kept[n-1].Key).Nature = ingress.NoEffect
			continue
		}
		kept = append(kept, f)
	}
	r.found = kept
}

// Apply calls the function of each row that is set or has a default.
func (r *Reader[S]) Apply(s S) {
	next := 0
	for i := range r.Table.Rows {
		row := &r.Table.Rows[i]
		first := next
		for ; next < len(r.found) && r.found[next].row == i; next++ {
			if row.Read == nil {
				continue
			}
			if v := r.convert(&r.found[next]); v.Set || v.Text != "" {
				row.Read(s, v)
			}
		}
		if first < next || row.Read == nil || row.Default == "" && r.config == nil {
			continue // the row was set, has no function, or has nothing to fall back on
		}
		// v is from the ConfigMap if v.Set, and else the row's default, if any. The reader of a Service skips the
		// ConfigMap's value, which was applied to its Ingress already.
		if v := r.fallback(i); v.Set && !r.readsService || !v.Set && row.Default != "" {
			row.Read(s, v)
		}
	}
}

// Get returns the value of the named row, or its default. A value that is not
// of its type is reported when it is first asked for.
func (r *Reader[S]) Get(name string) Value {
	row, ok := r.Table.byName[name]
	if !ok {
		return Value{}
	}
	if i, ok := slices.BinarySearchFunc(r.found, row, func(f found, row int) int { return f.row - row }); ok {
		return r.convert(&r.found[i])
	}
	return r.fallback(row)
}

// All returns the supported annotations that the object has, without converting them.
func (r *Reader[S]) All() iter.Seq[Value] {
	return func(yield func(Value) bool) {
		for _, f := range r.found {
			if !yield(f.Value) {
				return
			}
		}
	}
}

// convert parses f by its row's type, once. An invalid value is reported, and replaced by the fallback.
func (r *Reader[S]) convert(f *found) Value {
	row := &r.Table.Rows[f.row]
	if f.converted || row.Type == nil {
		return f.Value
	}
	text := f.Text
	if r.Verbatim {
		text = f.Raw
	}
	f.converted = true
	f.Int, f.Set = row.Type.Parse(text)
	if !f.Set {
		usual, then := r.fallback(f.row), "it is ignored"
		f.Text, f.Int, f.Set = usual.Text, usual.Int, usual.Set
		if f.Text != "" {
			then = "the default " + f.Text + " applies"
		}
		severity := r.Table.Invalid
		if row.Class == class.Harmless {
			severity = ingress.Warning
		}
		r.Add(severity, cmp.Or(row.Code, r.Table.Codes.Value), f.Origin(), "%.64q is not a valid %s, so %s: write %s", text, row.Type.Name, then, row.Type.Want).Nature = ingress.Mistake
	} else if r.Table.Untrimmed && text != f.Raw {
		r.Warn(r.Table.Codes.Value, f.Origin(), "%s rejects %.64q because of the white space, which Strict mode ignores: remove it", r.Table.Name, f.Raw)
	}
	return f.Value
}

// absent returns the value of a row that an object does not have.
func (t *Table[S]) absent(i int) Value {
	row := &t.Rows[i]
	v := Value{Key: t.keysOf[i][0], Name: row.Name, Class: row.Class, Text: row.Default}
	if row.Type != nil && row.Default != "" {
		v.Int, _ = row.Type.Parse(row.Default)
	}
	return v
}
