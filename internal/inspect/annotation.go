package inspect

// An Annotation is one annotation of an Ingress, with the context that its meaning depends on. The readdress
// command passes it to indialects.IsExact, to ask whether the translated routes show its whole effect.
type Annotation struct {
	Rewriter string            // the name of the rewriter that has translated the Ingress, such as "nginx"
	Key      string            // the full key of the annotation in question
	All      map[string]string // all annotations of the Ingress, by key
	// Skipped reports whether the annotation with a key is left out of the routes, either because the user has
	// declared it as handled elsewhere or because a problem says that it is not applied.
	Skipped func(key string) bool
}
