{{- if not .Values.existingConfigMap }}
apiVersion: v1
kind: ConfigMap
{{ include "readdress.metadata" . }}
data: {{ include "readdress.strings" .Values.config }}
{{- else if .Values.config }}
{{- fail "config has no effect beside existingConfigMap: set only one" }}
{{- end }}
{{- if .Values.ingressClass.create }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingressClass.name | quote }}
  {{- if .Values.ingressClass.default }}
  annotations: {ingressclass.kubernetes.io/is-default-class: "true"}
  {{- end }}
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
