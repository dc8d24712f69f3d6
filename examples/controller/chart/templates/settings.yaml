{{- if not .Values.existingConfigMap }}
apiVersion: v1
kind: ConfigMap
{{ include "readdress.metadata" . }}
data:
  {{- range $key, $value := .Values.config }}
  {{- /* Without toJson, a large number would get an exponent. */}}
  {{ $key | quote }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
  {{- end }}
{{- else if .Values.config }}
{{- fail "config has no effect beside existingConfigMap: set only one" }}
{{- end }}
{{- if .Values.ingressClass.create }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingressClass.name | quote }}
spec:
  controller: {{ include "readdress.controllerName" . }}
{{- end }}
{{- if .Values.gatewayAPI }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Release.Name | quote }}
spec:
  controllerName: {{ include "readdress.controllerName" . }}
{{- end }}
