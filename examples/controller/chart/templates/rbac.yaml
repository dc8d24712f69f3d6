apiVersion: v1
kind: ServiceAccount
{{ include "readdress.metadata" . }}

{{ include "readdress.role" (list $ "cluster" "") }}
  - {apiGroups: [""], resources: [namespaces], verbs: [list, watch]}
  - {apiGroups: [networking.k8s.io], resources: [ingressclasses], verbs: [list, watch]}
  {{- if .Values.gatewayAPI }}
  - {apiGroups: [gateway.networking.k8s.io], resources: [gatewayclasses], verbs: [list, watch]}
  - {apiGroups: [gateway.networking.k8s.io], resources: [gatewayclasses/status], verbs: [patch]}
  {{- end }}

{{ include "readdress.role" (list $ "own" .Release.Namespace) }}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ .Release.Name | quote }}], verbs: [get, update]}
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  {{- if .Values.gatewayAPI }}
  - {apiGroups: [""], resources: [services], verbs: [create, patch, delete]}
  {{- end }}

{{- /* A Role in a deleted namespace would fail the upgrade. helm template sees no namespaces. */}}
{{- $watched := uniq .Values.watchNamespaces }}
{{- if $watched }}
{{- with (lookup "v1" "Namespace" "" "").items }}
{{- $live := list $.Release.Namespace }}
{{- range . }}{{ if not .metadata.deletionTimestamp }}{{ $live = append $live .metadata.name }}{{ end }}{{ end }}
{{- range $watched }}{{ if not (has . $live) }}{{ $watched = without $watched . }}{{ end }}{{ end }}
{{- end }}
{{- else }}
{{- $watched = list "" }}
{{- end }}
{{- range $watched }}
{{ include "readdress.role" (list $ "routes" .) }}
  - {apiGroups: [""], resources: [configmaps, secrets, services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch]}
  {{- if $.Values.writeStatus }}
  - {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [patch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  {{- end }}
  {{- if $.Values.gatewayAPI }}
  - {apiGroups: [gateway.networking.k8s.io], resources: [backendtlspolicies, gateways, httproutes, referencegrants], verbs: [list, watch]}
  - {apiGroups: [gateway.networking.k8s.io], resources: [backendtlspolicies/status, gateways/status, httproutes/status], verbs: [patch]}
  {{- end }}
  {{- range $.Values.extraRules }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{- if .Values.watchNamespaces }}
{{ include "readdress.role" (list $ "settings" (splitList "/" .Values.existingConfigMap | first | default .Release.Namespace)) }}
  - {apiGroups: [""], resources: [configmaps], verbs: [list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
{{- with .Values.defaultCertificate }}
{{ include "readdress.role" (list $ "default-certificate" (dir .)) }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ base . | quote }}], verbs: [list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
{{- end }}
{{- with .Values.defaultBackend }}
{{ include "readdress.role" (list $ "default-backend" (dir .)) }}
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
{{- end }}
{{- end }}
