{{- with .Values.tls.certManager.issuerRef }}
{{- $name := $.Release.Name }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "odradek.metadata" (list $ $name) | nindent 2 }}
spec:
  secretName: {{ include "odradek.tlsSecret" $ }}
  issuerRef: {{ toJson . }}
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames:
    - "*.{{ $name }}-pods.{{ include "odradek.domain" $ }}"
    {{- range list "" "-registry" "-console" "-connect" "-sql" "-gateway" }}
    - {{ $name }}{{ . }}
    - {{ $name }}{{ . }}.{{ $.Release.Namespace }}
    - {{ $name }}{{ . }}.{{ $.Release.Namespace }}.svc
    - {{ $name }}{{ . }}.{{ include "odradek.domain" $ }}
    {{- end }}
    {{- range $.Values.tls.certManager.dnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
