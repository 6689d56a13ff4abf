{{- $name := .Release.Name }}
# Gives each pod its name, also before it is ready and while it stops.
apiVersion: v1
kind: Service
metadata:
  {{- include "odradek.metadata" (list . (printf "%s-pods" $name)) | nindent 2 }}
    app.kubernetes.io/component: pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "odradek.labels" . | nindent 4 }}
  # Every port of every pod: a service mesh does not encrypt traffic to one that is missing here.
  ports:
    - {name: metrics, port: 9404, targetPort: metrics}
    - {name: connect, port: 8083, targetPort: connect}
    - {name: console, port: 8080}
    - {name: registry, port: 8081}
    - {name: gateway, port: 8082}
    - {name: sql, port: 8432, appProtocol: tcp}
    - {name: internal, port: 9091, appProtocol: tcp}
    - {name: clients, port: 9092, appProtocol: tcp}
    - {name: controller, port: 9093, appProtocol: tcp}
    - {name: external, port: 9094, appProtocol: tcp}
    - {name: status, port: 9405}
{{- $services := dict $name (list "broker" "clients" 9092) }}
{{- if .Values.schemaRegistry.enabled }}{{ $_ := set $services (printf "%s-registry" $name) (list "broker" "registry" 8081) }}{{ end }}
{{- if .Values.console.enabled }}{{ $_ := set $services (printf "%s-console" $name) (list "broker" "console" 8080) }}{{ end }}
{{- if .Values.gateway.enabled }}{{ $_ := set $services (printf "%s-gateway" $name) (list "broker" "gateway" 8082) }}{{ end }}
{{- if .Values.sql.enabled }}{{ $_ := set $services (printf "%s-sql" $name) (list "broker" "sql" 8432) }}{{ end }}
{{- if .Values.connect.replicas }}{{ $_ := set $services (printf "%s-connect" $name) (list "connect" "connect" 8083) }}{{ end }}
{{- range $service, $to := $services }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "odradek.metadata" (list $ $service) | nindent 2 }}
spec:
  {{- if has (index $to 1) (list "console" "sql") }}
  # A session is in the memory of one pod, and PostgreSQL's clients cancel on a second connection.
  sessionAffinity: ClientIP
  {{- end }}
  selector:
    {{- include "odradek.selector" (list $ (index $to 0)) | nindent 4 }}
  ports:
    - {name: {{ index $to 1 }}, port: {{ index $to 2 }}}
{{- end }}
{{- with .Values.external }}
{{- if .type }}
{{- /* The first one is for all brokers. */}}
{{- range $ordinal := untilStep -1 (int (max $.Values.replicas .minServices)) 1 }}
{{- $pod := lt $ordinal 0 | ternary $name (printf "%s-%d" $name $ordinal) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "odradek.metadata" (list $ (printf "%s-external" $pod)) | nindent 2 }}
  {{- with $.Values.external.annotations }}
  annotations: {{ toJson . | replace "{ordinal}" (lt $ordinal 0 | ternary "bootstrap" (toString $ordinal)) }}
  {{- end }}
spec:
  type: {{ $.Values.external.type }}
  {{- with $.Values.external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  publishNotReadyAddresses: {{ ge $ordinal 0 }}
  selector:
    {{- include "odradek.selector" (list $ "broker") | nindent 4 }}
    {{- if ge $ordinal 0 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
    {{- end }}
  ports:
    - {name: external, port: 9094}
{{- end }}
{{- end }}
{{- end }}
