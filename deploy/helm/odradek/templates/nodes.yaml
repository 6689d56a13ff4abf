{{- $sets := dict "broker" (merge (dict "name" .Release.Name) (pick .Values "replicas" "resources" "storage")) }}
{{- if .Values.controllers.replicas }}
{{- $_ := set $sets "controller" (merge (dict "name" (printf "%s-controller" .Release.Name)) .Values.controllers) }}
{{- end }}
{{- $config := dict "default.replication.factor" (min 3 .Values.replicas) "min.insync.replicas" 2 }}
{{- /* The chart itself chooses the names of that certificate. */}}
{{- if .Values.tls.certManager.issuerRef }}{{ $_ := set $config "ssl.allow.san.changes" true }}{{ end }}
{{- with (.Values.tieredStorage).url }}{{ $_ := set $config "remote.log.storage.url" . }}{{ end }}
{{- range $name, $value := .Values.config }}{{ $_ := set $config $name $value }}{{ end }}
{{- range $component, $set := $sets }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "odradek.metadata" (list $ $set.name) | nindent 2 }}
spec:
  replicas: {{ $.Values.stopped | ternary 0 (int $set.replicas) }}
  serviceName: {{ $.Release.Name }}-pods
  # No pod can become ready without a majority of the voters.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # With this, a pod that is deleted during an update comes back with the new version.
    rollingUpdate: {partition: 0}
  selector:
    matchLabels:
      {{- include "odradek.selector" (list $ $component) | nindent 6 }}
  template:
    metadata:
      {{- include "odradek.podMetadata" (list $ $component) | nindent 6 }}
    spec:
      {{- include "odradek.pod" $ | nindent 6 }}
      {{- include "odradek.spread" (list $ $component) | nindent 6 }}
      serviceAccountName: {{ $.Release.Name }}
      terminationGracePeriodSeconds: {{ int $.Values.terminationGracePeriodSeconds }}
      containers:
        - name: node
          {{- include "odradek.container" $ | nindent 10 }}
          command: [odradek, kubernetes, node]
          env:
            {{- include "odradek.env" (list $ $config) | nindent 12 }}
            - name: POD_UID
              valueFrom: {fieldRef: {fieldPath: metadata.uid}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- with $.Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- if and ($.Values.tieredStorage).secret (eq $component "broker") }}
          envFrom:
            - secretRef: {name: {{ quote $.Values.tieredStorage.secret }}}
          {{- end }}
          ports:
            {{- if eq $component "broker" }}
            - {name: clients, containerPort: 9092}
            {{- end }}
            - {name: metrics, containerPort: 9404}
            - {name: status, containerPort: 9405}
          # A day, since a restart would only begin the recovery of the logs again.
          startupProbe:
            httpGet: {path: /healthz, port: status}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 43200
          livenessProbe:
            httpGet: {path: /healthz, port: status}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /readyz, port: status}
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{ toJson $set.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/odradek}
            {{- include "odradek.mounts" $ | nindent 12 }}
      volumes:
        {{- include "odradek.volumes" (list $ $component) | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $set.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $set.storage.size }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "odradek.metadata" (list $ $set.name) | nindent 2 }}
spec:
  maxUnavailable: 1
  # A pod that is still needed delays its stop by itself.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "odradek.selector" (list $ $component) | nindent 6 }}
{{- end }}
