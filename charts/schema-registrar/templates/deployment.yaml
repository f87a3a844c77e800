{{- $metricsPort := .Values.metricsPort | default 8080 | int }}
{{- $webhookPort := (.Values.webhook).port | default 9443 | int }}
{{- $tokens := (.Values.serviceAccount).tokens }}
{{- $tokenDir := "/var/run/secrets/schemaregistrar.dev/tokens" }}
{{- if and (.Values.webhook).enabled (eq $metricsPort $webhookPort) }}
{{- fail "webhook.port and metricsPort are the same; change one of them" }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "schema-registrar.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "schema-registrar.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount | int }}
  strategy:
    {{- if ne .Values.strategy "Recreate" }}
    type: RollingUpdate
    {{- if .Values.hostNetwork }}
    # A further pod would need a further node for its ports.
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
    {{- else }}
    # The defaults. Server-side apply removes them on a change to Recreate only if they are declared.
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}
    {{- end }}
    {{- else }}
    type: Recreate
    {{- end }}
  selector:
    matchLabels:
      {{- include "schema-registrar.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "schema-registrar.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "schema-registrar.serviceAccountName" . | quote }}
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 30
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- with .Values.runAsUser }}
        runAsUser: {{ int64 . }}
        runAsGroup: {{ int64 . }}
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: {{ include "schema-registrar.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        args:
        - run
        - "--listen=[::]:{{ $metricsPort }}"
        - {{ printf "--log-format=%s" .Values.log.format | quote }}
        - {{ printf "--log=%s" .Values.log.filter | quote }}
        {{- if .Values.allowLinkLocal }}
        - --allow-link-local
        {{- end }}
        {{- if .Values.denyNamespacedRegistries }}
        {{- if (.Values.rbac).namespaced }}
        {{- fail "rbac.namespaced ignores ClusterSchemaRegistries, so denyNamespacedRegistries would leave no registry; unset one of them" }}
        {{- end }}
        - --deny-namespaced-registries
        {{- end }}
        {{- if $tokens }}
        {{- if (.Values.rbac).namespaced }}
        {{- fail "rbac.namespaced ignores ClusterSchemaRegistries, and only those may use serviceAccount.tokens; unset one of them" }}
        {{- end }}
        - --token-dir={{ $tokenDir }}
        {{- end }}
        - --leader-elect
        - --lease-name={{ include "schema-registrar.fullname" . }}
        {{- with include "schema-registrar.namespaces" . }}
        - --watch-namespace={{ . }}
        {{- end }}
        {{- if (.Values.rbac).namespaced }}
        - --namespaced
        {{- end }}
        {{- if (.Values.webhook).enabled }}
        - --webhook-cert-dir=/webhook
        {{- if ne $webhookPort 9443 }}
        - "--webhook-listen=[::]:{{ $webhookPort }}"
        {{- end }}
        {{- if .Values.webhook.denyIncompatible }}
        - --webhook-deny-incompatible
        {{- end }}
        {{- end }}
        {{- with .Values.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        env:
        # The source of events.
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - name: metrics
          containerPort: {{ $metricsPort }}
        {{- $mounts := .Values.extraVolumeMounts | default list }}
        {{- $volumes := .Values.extraVolumes | default list }}
        {{- if (.Values.webhook).enabled }}
        - name: webhook
          containerPort: {{ $webhookPort }}
        {{- $secret := .Values.webhook.secretName | default (printf "%s-webhook" (include "schema-registrar.fullname" .)) }}
        {{- $mounts = append $mounts (dict "name" "webhook" "mountPath" "/webhook" "readOnly" true) }}
        {{- $volumes = append $volumes (dict "name" "webhook" "secret" (dict "secretName" $secret)) }}
        {{- end }}
        {{- with $tokens }}
        {{- $names := list }}
        {{- $sources := list }}
        {{- range . }}
        {{- if has .name $names }}
        {{- fail (printf "serviceAccount.tokens lists the name %q twice; rename one of them" .name) }}
        {{- end }}
        {{- $token := dict "path" .name "audience" .audience "expirationSeconds" (.expirationSeconds | default 3600 | int) }}
        {{- $names = append $names .name }}
        {{- $sources = append $sources (dict "serviceAccountToken" $token) }}
        {{- end }}
        {{- $mounts = append $mounts (dict "name" "service-account-tokens" "mountPath" $tokenDir "readOnly" true) }}
        {{- $volumes = append $volumes (dict "name" "service-account-tokens" "projected" (dict "sources" $sources)) }}
        {{- end }}
        {{- with $mounts }}
        volumeMounts:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        livenessProbe:
          httpGet:
            path: /healthz
            port: metrics
        readinessProbe:
          httpGet:
            path: /readyz
            port: metrics
          periodSeconds: 5
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
      {{- with $volumes }}
      volumes:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
      {{- $own := dict "labelSelector" (dict "matchLabels" (include "schema-registrar.selector" $ | fromYaml)) }}
      {{- range . }}
      - {{ ternary . (merge (deepCopy .) $own) (hasKey . "labelSelector") | toJson }}
      {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .Values.dnsConfig }}
      dnsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
