apiVersion: apps/v1
kind: Deployment
{{ include "readdress.metadata" . }}
spec:
  replicas: {{ .Values.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{ include "readdress.labels" . }}
  template:
    metadata:
      labels: {{ include "readdress.labels" . }}
      annotations: {{ include "readdress.strings" .Values.podAnnotations }}
    spec:
      {{- include "readdress.pod" . | fromYaml | merge (deepCopy .Values.podSpec) | toYaml | nindent 6 }}
---
apiVersion: v1
kind: Service
{{ include "readdress.metadata" . }}
  annotations: {{ include "readdress.strings" .Values.service.annotations }}
spec:
  {{- include "readdress.service" . | fromYaml | merge (deepCopy .Values.service.spec) | toYaml | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "readdress.metadata" . }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{ include "readdress.labels" . }}

{{- define "readdress.service" }}
type: {{ .Values.service.type }}
{{- if ne .Values.service.type "ClusterIP" }}
externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
{{- end }}
{{- with .Values.service.loadBalancerSourceRanges }}
loadBalancerSourceRanges: {{ toJson . }}
{{- end }}
{{- with .Values.service.loadBalancerClass }}
loadBalancerClass: {{ quote . }}
{{- end }}
selector: {{ include "readdress.labels" . }}
ports:
  - {name: http, port: 80, targetPort: http}
  - {name: https, port: 443, targetPort: https}
{{- end }}

{{- define "readdress.pod" }}
serviceAccountName: {{ .Release.Name | quote }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
# This must exceed -shutdown-delay plus -drain-timeout.
terminationGracePeriodSeconds: 300
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{ include "readdress.labels" . }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
volumes:
  - {name: request-bodies, emptyDir: {}}
containers:
  - name: controller
    image: {{ .Values.image | quote }}
    args:
      - -namespace={{ .Release.Namespace }}
      - -service={{ .Release.Name }}
      - -controller-name={{ include "readdress.controllerName" . }}
      - -ingress-class={{ .Values.ingressClass.name }}=nginx
      - -configmap=nginx={{ .Values.existingConfigMap | default .Release.Name }}
      - -ca-configmaps
      - -drop-in={{ .Values.dropIn }}
      - -no-status={{ not .Values.writeStatus }}
      - -external-names={{ .Values.externalNames }}
      - -log-level={{ .Values.logLevel }}
      - -shutdown-delay=15s
      - -drain-timeout=240s
      {{- if .Values.ingressClass.default }}
      - -default-class={{ .Values.ingressClass.name }}
      {{- end }}
      {{- with .Values.defaultCertificate }}
      - -default-certificate={{ . }}
      {{- end }}
      {{- with .Values.defaultBackend }}
      - -default-backend-service={{ . }}
      {{- end }}
      {{- with .Values.watchNamespaces }}
      - -watch-namespace={{ join "," . }}
      {{- end }}
      {{- with .Values.routeBudget }}
      - -route-budget={{ int . }}
      {{- end }}
      {{- range .Values.extraArgs }}
      - {{ quote . }}
      {{- end }}
    env:
      - name: GOMEMLIMIT
        valueFrom:
          resourceFieldRef: {resource: limits.memory}
    volumeMounts:
      - {name: request-bodies, mountPath: /tmp}
    ports:
      - {name: http, containerPort: 8080}
      - {name: https, containerPort: 8443}
      - {name: admin, containerPort: 8081}
    readinessProbe:
      httpGet: {path: /readyz, port: admin}
      periodSeconds: 2
      # The failures must outlast -shutdown-delay. Once the pod is unready, kube-proxy
      # drops what the load balancer still sends to its node.
      failureThreshold: 10
    livenessProbe:
      httpGet: {path: /healthz, port: admin}
      timeoutSeconds: 5
    resources: {{ toJson .Values.resources }}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop: [ALL]
{{- end }}
