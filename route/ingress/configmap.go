package ingress

// A ConfigMap is the ConfigMap that configures a controller. It sets defaults for
// annotations and settings for all Ingresses. The dialects whose controllers have
// one take it in their Options.
//
// A problem in it is reported once, with the ConfigMap as its Source and
// "data.KEY" as its Origin. An error lists what it affects in Related.
type ConfigMap struct {
	Namespace, Name string
	Data            map[string]string
}
