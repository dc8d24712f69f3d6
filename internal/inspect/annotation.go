package inspect

// An Annotation is one of an Ingress.
type Annotation struct {
	Rewriter string // that has read the Ingress
	Key      string
	All      map[string]string // the annotations of the Ingress
	// Skipped reports whether the caller handles an annotation, or a problem says that it is not applied.
	Skipped func(key string) bool
}
