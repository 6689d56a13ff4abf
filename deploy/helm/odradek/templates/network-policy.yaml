{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "odradek.metadata" (list . .Release.Name) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "odradek.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "odradek.labels" . | nindent 14 }}
    {{- /* An empty list of peers would allow everybody. */}}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{port: 9092}, {port: 8080}, {port: 8081}, {port: 8082}, {port: 8083}, {port: 8432}]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      # Connect has its metrics on the port of its API.
      ports: [{port: 9404}{{ if $.Values.auth.secretName }}, {port: 8083}{{ end }}]
    {{- end }}
    {{- if .Values.external.type }}
    - ports: [{port: 9094}]
    {{- end }}
{{- end }}
