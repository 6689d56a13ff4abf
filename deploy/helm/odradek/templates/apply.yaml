{{- define "odradek.applyPod" -}}
metadata:
  {{- include "odradek.podMetadata" (list . "apply") | nindent 2 }}
spec:
  {{- include "odradek.pod" . | nindent 2 }}
  {{- include "odradek.profileContainer" . | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: apply
      {{- include "odradek.container" . | nindent 6 }}
      command: [odradek, apply, /etc/odradek/apply/resources.yaml, --wait=600]
      {{- with .Values.apply.prune }}
      args:
        {{- range . }}
        - {{ include "odradek.literal" (printf "--prune=%s" .) }}
        {{- end }}
      {{- end }}
      env:
        {{- include "odradek.env" (list . dict) | nindent 8 }}
        {{- with .Values.apply.env }}{{ toYaml . | nindent 8 }}{{ end }}
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 512Mi}
      volumeMounts:
        - {name: apply, mountPath: /etc/odradek/apply, readOnly: true}
        {{- include "odradek.mounts" . | nindent 8 }}
  volumes:
    - {name: apply, configMap: {name: APPLY_NAME}}
    {{- include "odradek.volumes" (list . "apply") | nindent 4 }}
{{- end }}
{{- if and .Values.apply.resources (not .Values.stopped) }}
{{- $text := kindIs "string" .Values.apply.resources | ternary .Values.apply.resources (toYaml .Values.apply.resources) }}
{{- $pod := include "odradek.applyPod" . }}
{{- /* A Job cannot change, and hooks do not run where the chart is only rendered: so each version has its own name. */}}
{{- $name := printf "%s-apply-%s" .Release.Name (cat $text $pod | sha256sum | trunc 10) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
data:
  resources.yaml: {{ toJson $text }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
spec:
  backoffLimit: 2
  template:
    {{- $pod | replace "{name: APPLY_NAME}" (printf "{name: %s}" $name) | nindent 4 }}
{{- end }}
