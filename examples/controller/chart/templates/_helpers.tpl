{{- define "readdress.labels" -}}
{app.kubernetes.io/name: readdress, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{- define "readdress.metadata" -}}
metadata:
  name: {{ .Release.Name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ include "readdress.labels" . }}
{{- end }}

{{/* A map with its values as strings. Without toJson, a large number would get an exponent. */}}
{{- define "readdress.strings" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}
{{- $strings = set $strings $key (kindIs "string" $value | ternary $value (kindIs "invalid" $value | ternary "" (toJson $value))) }}
{{- end }}
{{- toJson $strings }}
{{- end }}

{{/* Each release has its own, so that it leaves the Gateways of others alone. */}}
{{- define "readdress.controllerName" -}}
readdress.example/{{ .Release.Namespace }}/{{ .Release.Name }}
{{- end }}

{{/*
A binding, and its role up to the list of rules. The arguments are the root context,
the purpose, and the namespace or "" for the whole cluster.
*/}}
{{- define "readdress.role" -}}
{{- $release := (index . 0).Release }}
{{- $name := printf "%s:%s:%s" $release.Namespace $release.Name (index . 1) }}
{{- $metadata := dict "name" $name }}
{{- $kind := "ClusterRole" }}
{{- with index . 2 }}
{{- $kind = "Role" }}
{{- $metadata = set $metadata "namespace" . }}
{{- end -}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: {{ toJson $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name | quote }}}
subjects:
  - {kind: ServiceAccount, namespace: {{ $release.Namespace | quote }}, name: {{ $release.Name | quote }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: {{ toJson $metadata }}
rules:
{{- end }}
