package unread

// This file sorts the kinds of objects by how they can affect a request.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/survey"
)

// workloadKinds run the pods of a backend, or of a controller.
var workloadKinds = strings.Fields("Pod ReplicationController Deployment DaemonSet StatefulSet ReplicaSet")

// harmlessKinds has, by API group, the kinds that cannot affect a request unless they belong to a controller.
var harmlessKinds = map[string][]string{
	"": strings.Fields(`Pod PodTemplate ReplicationController ServiceAccount PersistentVolume PersistentVolumeClaim
		ResourceQuota LimitRange Event`),
	"apps":                      strings.Fields("Deployment DaemonSet StatefulSet ReplicaSet ControllerRevision"),
	"batch":                     {"Job", "CronJob"},
	"autoscaling":               {"HorizontalPodAutoscaler"},
	"autoscaling.k8s.io":        {"VerticalPodAutoscaler"},
	"policy":                    {"PodDisruptionBudget"},
	"scheduling.k8s.io":         {"PriorityClass"},
	"node.k8s.io":               {"RuntimeClass"},
	"coordination.k8s.io":       {"Lease"},
	"events.k8s.io":             {"Event"},
	"rbac.authorization.k8s.io": strings.Fields("Role RoleBinding ClusterRole ClusterRoleBinding"),
	"storage.k8s.io":            strings.Fields("StorageClass CSIDriver VolumeAttachment VolumeAttributesClass"),
	"snapshot.storage.k8s.io":   strings.Fields("VolumeSnapshot VolumeSnapshotClass VolumeSnapshotContent"),

	"monitoring.coreos.com": strings.Fields(`ServiceMonitor PodMonitor Probe ScrapeConfig PrometheusRule AlertmanagerConfig
		Prometheus PrometheusAgent Alertmanager ThanosRuler`),
	"monitoring.googleapis.com":    strings.Fields("PodMonitoring ClusterPodMonitoring Rules ClusterRules"),
	"operator.victoriametrics.com": strings.Fields("VMServiceScrape VMPodScrape VMNodeScrape VMProbe VMRule"),
	"grafana.integreatly.org":      strings.Fields("GrafanaDashboard GrafanaDatasource GrafanaFolder GrafanaAlertRuleGroup"),
	"datadoghq.com":                strings.Fields("DatadogMonitor DatadogDashboard DatadogSLO"),
}

// reservedKinds are those beside the kinds of package manifests that routes name or that are guards,
// whichever proxy's group they are in.
var reservedKinds = slices.Concat(namedKinds, strings.Fields(`Secret Endpoints EndpointSlice BackendConfig IngressClassParams
	KongClusterPlugin KongConsumer MiddlewareTCP SecurityPolicy AuthorizationPolicy RequestAuthentication PeerAuthentication`))

// isHarmlessKind takes an empty group for a missing apiVersion, as package manifests does.
func isHarmlessKind(group, kind string) bool {
	for g, kinds := range harmlessKinds {
		if (g == group || group == "") && slices.Contains(kinds, kind) {
			return true
		}
	}
	return false
}

// isReservedKind reports whether nobody may call a kind harmless.
func isReservedKind(group, kind string) bool {
	if survey.IsRead(group, kind) {
		return true
	}
	return slices.Contains(reservedKinds, kind) && (group == "" || group == "discovery.k8s.io" || matches(proxyGroups, group))
}

// isPassiveKind reports whether objects of a kind have an effect only if something names them.
func isPassiveKind(group, kind string) bool {
	return isReservedKind(group, kind) && (slices.Contains(namedKinds, kind) || slices.Contains(passiveKinds, kind))
}

var passiveKinds = []string{"ConfigMap", "Secret", "Service", "IngressClass"}

func (o *object) isRead() bool           { return survey.IsRead(o.Ref.Group, o.Ref.Kind) }
func (o *object) isPassive() bool        { return isPassiveKind(o.Ref.Group, o.Ref.Kind) }
func (o *object) isOfHarmlessKind() bool { return isHarmlessKind(o.Ref.Group, o.Ref.Kind) }

// is reports whether o is of a kind that the loader reads or that routes name.
func (o *object) is(kind string) bool { return o.Ref.Kind == kind && isReservedKind(o.Ref.Group, kind) }

// isForCluster reports whether the kind of o sounds like one without a namespace. Package manifests cannot know them all.
func (o *object) isForCluster() bool { return strings.HasPrefix(o.Ref.Kind, "Cluster") }

// isNetworkPolicyKind reports whether the ingress of a kind is a direction, and no route.
func isNetworkPolicyKind(kind string) bool { return strings.HasSuffix(kind, "NetworkPolicy") }

// isForeignKind reports whether nothing is known about a kind.
func isForeignKind(group, kind string) bool {
	return !isReservedKind(group, kind) && !isHarmlessKind(group, kind)
}

func (o *object) isForeign() bool { return isForeignKind(o.Ref.Group, o.Ref.Kind) }
