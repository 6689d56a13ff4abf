{{- /* Refuses what the schema of the values cannot express. */ -}}
{{- if not .Values.image }}
{{- fail "set image to the one that you built from the Dockerfile: see docs/deploy/kubernetes.md" }}
{{- end }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" .Release.Name) }}
{{- fail "the release names pods and Services: use at most 40 lower-case letters, digits and hyphens, and begin with a letter" }}
{{- end }}
{{- if and .Values.tls.secretName .Values.tls.certManager.issuerRef }}
{{- fail "set either tls.secretName or tls.certManager.issuerRef" }}
{{- end }}
{{- if and .Values.tls.certManager.dnsNames (not .Values.tls.certManager.issuerRef) }}
{{- fail "tls.certManager.dnsNames needs tls.certManager.issuerRef" }}
{{- end }}
{{- if and .Values.auth.secretName (not (include "odradek.tlsSecret" .)) (not .Values.auth.allowWithoutTls) }}
{{- fail "without TLS, the nodes send their password in the clear: set tls, or auth.allowWithoutTls=true" }}
{{- end }}
{{- if not (or .Values.auth.secretName .Values.auth.allowAnonymous) }}
{{- range $name, $isOn := dict "external.type" .Values.external.type "console.enabled" .Values.console.enabled "schemaRegistry.enabled" .Values.schemaRegistry.enabled "gateway.enabled" .Values.gateway.enabled "sql.enabled" .Values.sql.enabled "connect.replicas" .Values.connect.replicas }}
{{- if $isOn }}
{{- fail (printf "%s would open a port without a login: set auth.secretName, or auth.allowAnonymous=true" $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.external }}
{{- if and (not .type) (or .host .annotations .sourceRanges .minServices) }}
{{- fail "the values below external need external.type" }}
{{- end }}
{{- if and (eq .type "LoadBalancer") .host (not (contains "{ordinal}" .host)) }}
{{- fail "each broker has its own load balancer, so external.host must contain {ordinal}" }}
{{- end }}
{{- if and (eq .type "NodePort") .sourceRanges }}
{{- fail "external.sourceRanges works only with the type LoadBalancer" }}
{{- end }}
{{- end }}
{{- if and .Values.apply.prune (not .Values.apply.resources) }}
{{- fail "apply.prune needs apply.resources" }}
{{- end }}
{{- if kindIs "map" .Values.apply.resources }}
{{- if and .Values.apply.resources.schemas (not .Values.schemaRegistry.enabled) }}
{{- fail "apply.resources has schemas, which need schemaRegistry.enabled" }}
{{- end }}
{{- if and .Values.apply.resources.connectors (not .Values.connect.replicas) }}
{{- fail "apply.resources has connectors, which need connect.replicas" }}
{{- end }}
{{- end }}
{{- if and .Values.tls.certManager.issuerRef (not .Values.tls.certManager.issuerRef.name) }}
{{- fail "tls.certManager.issuerRef needs a name" }}
{{- end }}
{{- range .Values.env }}
{{- if hasPrefix "KAFKA_" .name }}
{{- fail (printf "env has %s, which the nodes would ignore: put settings into config" .name) }}
{{- end }}
{{- end }}
