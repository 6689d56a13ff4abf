{{- with .Values.monitoring }}
{{- /* The dashboards and rules take each job for one cluster. */}}
{{- $job := list (dict "targetLabel" "job" "replacement" (printf "%s/%s" $.Release.Namespace $.Release.Name)) }}
{{- if .serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "odradek.metadata" (list $ $.Release.Name) | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "odradek.selector" (list $ "pods") | nindent 6 }}
  endpoints:
    - {port: metrics, relabelings: {{ toJson $job }}}
    {{- if $.Values.connect.replicas }}
    {{- $connect := dict "port" "connect" "relabelings" $job }}
    {{- with include "odradek.tlsSecret" $ }}
    {{- $serverName := printf "%s-connect.%s" $.Release.Name (include "odradek.domain" $) }}
    {{- $_ := set $connect "scheme" "https" }}
    {{- $_ := set $connect "tlsConfig" (dict "serverName" $serverName "ca" (dict "secret" (dict "name" . "key" "ca.crt"))) }}
    {{- end }}
    - {{ mergeOverwrite $connect .connectEndpoint | toJson }}
    {{- end }}
{{- end }}
{{- if .rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "odradek.metadata" (list $ $.Release.Name) | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- $.Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if .dashboards }}
{{- range $path, $_ := $.Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "odradek.metadata" (list $ (printf "%s-dashboard-%s" $.Release.Name (base $path | trimSuffix ".json"))) | nindent 2 }}
    grafana_dashboard: "1"
data:
  odradek-{{ base $path }}: {{ $.Files.Get $path | fromJson | toJson | toJson }}
{{- end }}
{{- end }}
{{- end }}
