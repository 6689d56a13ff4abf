{{- /*
A Deployment, not a Job. Each version would need a Job of its own, and Helm forgets those of a failed upgrade: one that
still waits would later apply its old resources. For the same reason, these objects also exist without resources.
*/ -}}
{{- $name := printf "%s-apply" .Release.Name }}
{{- $text := kindIs "string" .Values.apply.resources | ternary .Values.apply.resources (toYaml .Values.apply.resources) }}
{{- /* So that a pod reads only the resources of its own version. */}}
{{- $file := printf "resources-%s.yaml" (sha256sum $text | trunc 10) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
data:
  {{ $file }}: {{ toJson $text }}
---
# The pod notes in an annotation of the ConfigMap which version it has applied.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "odradek.metadata" (list . $name) | nindent 2 }}
spec:
  replicas: {{ or .Values.stopped (empty .Values.apply.resources) | ternary 0 1 }}
  # Two versions never run at the same time.
  strategy: {type: Recreate}
  revisionHistoryLimit: 0
  selector:
    matchLabels:
      {{- include "odradek.selector" (list . "apply") | nindent 6 }}
  template:
    metadata:
      {{- include "odradek.podMetadata" (list . "apply") | nindent 6 }}
    spec:
      {{- include "odradek.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 3
      initContainers:
        - name: apply
          {{- include "odradek.container" . | nindent 10 }}
          command: [odradek, kubernetes, apply, /etc/odradek/apply/{{ $file }}]
          {{- with .Values.apply.prune }}
          args:
            {{- range . }}
            - {{ include "odradek.literal" (printf "--prune=%s" .) }}
            {{- end }}
          {{- end }}
          env:
            {{- include "odradek.env" (list . dict) | nindent 12 }}
            - name: TEMPLATE_HASH
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}}
            {{- with .Values.apply.env }}{{ toYaml . | nindent 12 }}{{ end }}
          resources:
            requests: {cpu: 10m, memory: 128Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: apply, mountPath: /etc/odradek/apply, readOnly: true}
            {{- include "odradek.mounts" . | nindent 12 }}
      containers:
        # The pod is ready once the resources are applied.
        - name: applied
          {{- include "odradek.container" . | nindent 10 }}
          command: [sleep, "2147483647"]
          resources:
            requests: {cpu: 1m, memory: 16Mi}
            limits: {memory: 16Mi}
      volumes:
        - {name: apply, configMap: {name: {{ $name }}}}
        {{- include "odradek.volumes" (list . "apply") | nindent 8 }}
