{{/* Pods, claims and selectors have no version, which would restart them or could not change. */}}
{{- define "odradek.labels" -}}
app.kubernetes.io/name: odradek
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes the root and the name. */}}
{{- define "odradek.metadata" -}}
{{- $ := index . 0 -}}
name: {{ index . 1 | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "odradek.labels" $ | nindent 2 }}
{{- end }}

{{/* Takes the root and the component. */}}
{{- define "odradek.selector" -}}
{{ include "odradek.labels" (index . 0) }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{- define "odradek.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "odradek.tlsSecret" -}}
{{ .Values.tls.certManager.issuerRef | empty | ternary .Values.tls.secretName (printf "%s-tls" .Release.Name) }}
{{- end }}

{{/* Kubernetes would expand $(NAME) and $$ in a user's text. */}}
{{- define "odradek.literal" -}}
{{ . | replace "$" "$$" | quote }}
{{- end }}

{{/* Takes the root and the nodes' settings. The fields are those of ClusterSpec in cluster-spec.ts. */}}
{{- define "odradek.env" -}}
{{- $ := index . 0 -}}
{{- $values := $.Values -}}
{{- $spec := dict
  "format" 1
  "name" $.Release.Name
  "namespace" $.Release.Namespace
  "clusterDomain" $values.clusterDomain
  "hasSeparateControllers" (gt (int $values.controllers.replicas) 0)
  "hasTls" (ne (include "odradek.tlsSecret" $) "")
  "hasAuth" (ne $values.auth.secretName "")
  "rackLabel" $values.rackLabel
  "external" (empty $values.external.type | ternary nil (pick $values.external "type" "host"))
  "hasSchemaRegistry" $values.schemaRegistry.enabled
  "hasConsole" $values.console.enabled
  "hasGateway" $values.gateway.enabled
  "hasSql" $values.sql.enabled
  "hasConnect" (gt (int $values.connect.replicas) 0)
  "logFormat" $values.logFormat
  "config" (index . 1) -}}
- name: ODRADEK_CLUSTER
  value: {{ include "odradek.literal" (toJson $spec) }}
- name: ODRADEK_PROFILES
  value: /tmp/odradek/profiles
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
{{- end }}

{{/* Takes the root and the component. */}}
{{- define "odradek.podMetadata" -}}
{{- $ := index . 0 -}}
labels:
  {{- include "odradek.selector" . | nindent 2 }}
  {{- with $.Values.podLabels }}{{ toYaml . | nindent 2 }}{{ end }}
{{- with $.Values.podAnnotations }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "odradek.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- range $name, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root and the component. */}}
{{- define "odradek.spread" -}}
{{- $spread := (index . 0).Values.spread -}}
{{- $selector := include "odradek.selector" . -}}
topologySpreadConstraints:
{{- range $key, $how := dict "kubernetes.io/hostname" $spread.hosts "topology.kubernetes.io/zone" $spread.zones }}
  - topologyKey: {{ $key }}
    maxSkew: 1
    whenUnsatisfiable: {{ eq $how "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      matchLabels:
        {{- $selector | nindent 8 }}
{{- end }}
{{- end }}

{{- define "odradek.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "odradek.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if include "odradek.tlsSecret" . }}
- {name: tls, mountPath: /etc/odradek/tls, readOnly: true}
{{- end }}
{{- if .Values.auth.secretName }}
- {name: auth, mountPath: /etc/odradek/auth, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes the root and the component, which gets only the keys that it needs. */}}
{{- define "odradek.volumes" -}}
{{- $ := index . 0 -}}
{{- $component := index . 1 -}}
- {name: tmp, emptyDir: {}}
{{- with include "odradek.tlsSecret" $ }}
- name: tls
  secret:
    secretName: {{ quote . }}
    items:
      {{- range eq $component "apply" | ternary (list "ca.crt") (list "ca.crt" "tls.crt" "tls.key") }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}
{{- with $.Values.auth.secretName }}
- name: auth
  secret:
    secretName: {{ quote . }}
    items:
      - {key: admin-password, path: admin-password}
      {{- if has $component (list "broker" "controller") }}
      - {key: node-password, path: node-password}
      {{- end }}
{{- end }}
{{- end }}

{{/* Lets the pod's command reach the cluster without options. */}}
{{- define "odradek.profileContainer" -}}
initContainers:
  - name: profile
    {{- include "odradek.container" . | nindent 4 }}
    command: [odradek, kubernetes, profile]
    env:
      {{- include "odradek.env" (list . dict) | nindent 6 }}
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 256Mi}
    volumeMounts:
      {{- include "odradek.mounts" . | nindent 6 }}
{{- end }}
