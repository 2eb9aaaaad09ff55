{{/*
Unless a template's comment says otherwise, it takes a workload: a dict of the root context (`root`), "signer" or "agent"
(`component`), and that component's values (`values`). After `helm upgrade --reuse-values`, newer values can be missing.
*/}}

{{/* The DNS name of the headless Service, which resolves to all signers. Takes the root context. */}}
{{- define "verdigris.signers" -}}
{{ .Release.Name }}-signers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The addresses of the signers, separated by commas. Takes the root context. */}}
{{- define "verdigris.bootstrap" -}}
{{- if .Values.signers.replicas -}}
{{ include "verdigris.signers" . }}:{{ .Values.ports.gossip }}
{{- else -}}
{{ join "," .Values.agents.externalSigners }}
{{- end }}
{{- end }}

{{/* The service account with which the signers create Secrets; empty if they create none. Takes the root context. */}}
{{- define "verdigris.secretWriter" -}}
{{- if and .Values.signers.replicas (not (and .Values.signers.tokenSecret .Values.agents.tokenSecret)) -}}
{{ .Values.signers.serviceAccountName | default (print .Release.Name "-signer") }}
{{- end }}
{{- end }}

{{- define "verdigris.configMap" -}}
{{ .root.Release.Name }}{{ if eq .component "signer" }}-signer{{ end }}-settings
{{- end }}

{{- define "verdigris.labels" -}}
app.kubernetes.io/name: verdigris
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* Some keys apply only when a node starts, so a change of `config` restarts the pods. They reload the rest. */}}
{{- define "verdigris.podMetadata" -}}
{{- $checksum := print .root.Values.config (.values.config | default "") | sha256sum -}}
labels: {{ merge (include "verdigris.labels" . | fromYaml) (.values.podLabels | default dict) | toJson }}
annotations: {{ merge (dict "checksum/config" $checksum) (.values.podAnnotations | default dict) | toJson }}
{{- end }}

{{/* Adds the image's architectures to each alternative of the user's node affinity. */}}
{{- define "verdigris.affinity" -}}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $architecture := dict "key" "kubernetes.io/arch" "operator" "In" "values" .root.Values.architectures }}
{{- $anyNode := dict "nodeAffinity" (dict $required (dict "nodeSelectorTerms" (list dict))) }}
{{- $affinity := merge (.values.affinity | default dict | deepCopy) $anyNode }}
{{- range (get $affinity.nodeAffinity $required).nodeSelectorTerms }}
{{- $_ := set . "matchExpressions" (append (.matchExpressions | default list) $architecture) }}
{{- end }}
{{- toJson $affinity }}
{{- end }}

{{- define "verdigris.pod" -}}
{{- $secretWriter := and (eq .component "signer") (include "verdigris.secretWriter" .root) -}}
terminationGracePeriodSeconds: 60
enableServiceLinks: false
automountServiceAccountToken: {{ not (empty $secretWriter) }}
{{- with or $secretWriter .values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
imagePullSecrets: {{ toJson .root.Values.imagePullSecrets }}
affinity: {{ include "verdigris.affinity" . }}
{{- range $key, $value := pick .values "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch # keeps the mode of the private keys
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* Continues a YAML list. Takes the further items. */}}
{{- define "verdigris.items" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* The volumes besides the node's state. */}}
{{- define "verdigris.volumes" -}}
- name: settings
  configMap: { name: {{ include "verdigris.configMap" . }} }
- name: token
  secret:
    secretName: {{ .values.tokenSecret | default (printf "%s-%s-token" .root.Release.Name .component) | quote }}
    optional: true
- { name: run, emptyDir: {} }
- { name: tmp, emptyDir: {} }
{{- include "verdigris.items" .values.extraVolumes }}
{{- end }}

{{- define "verdigris.container" -}}
image: {{ .root.Values.image | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
resources: {{ toJson .values.resources }}
{{- with .values.envFrom }}
envFrom: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "verdigris.mounts" -}}
- { name: state, mountPath: /var/lib/verdigris, subPath: data }
- { name: state, mountPath: /etc/verdigris, subPath: config }
- { name: settings, mountPath: /etc/verdigris/config.d, readOnly: true }
- { name: run, mountPath: /run/verdigris }
- { name: tmp, mountPath: /tmp }
- { name: token, mountPath: /join, readOnly: true }
{{- include "verdigris.items" .values.extraVolumeMounts }}
{{- end }}

{{- define "verdigris.env" -}}
- name: NAME
  valueFrom: { fieldRef: { fieldPath: {{ eq .component "signer" | ternary "metadata.name" "spec.nodeName" }} } }
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
{{- include "verdigris.items" .values.env }}
{{- end }}

{{- define "verdigris.nodeEnv" -}}
{{ include "verdigris.env" . }}
- { name: VERDIGRIS__PKI__JOIN_TOKEN_FILE, value: /join/token }
- name: VERDIGRIS__API__BIND_ADDR
  value: "127.0.0.1:{{ .root.Values.ports.api }},$(POD_IP):{{ .root.Values.ports.api }}"
{{- end }}

{{/* Shell lines that join the cluster. A pod that is already a member needs no token. */}}
{{- define "verdigris.join" -}}
can_start() { [ -e /etc/verdigris/config.toml ] || [ -s /join/token ]; }
can_start || echo 'Waiting for the key "token" in the Secret of the volume "token".'
until can_start; do sleep 2; done
exec verdigris join --token-file /join/token --name "$NAME" --advertise "$ADDRESS" --no-start
{{- range include "verdigris.bootstrap" .root | splitList "," | compact }} --via {{ . }}{{ end }}
{{- end }}

{{- define "verdigris.probes" -}}
# Opening a large database can take minutes.
startupProbe:
  httpGet: { scheme: HTTPS, port: api, path: /v1/health/live }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 900
livenessProbe:
  httpGet: { scheme: HTTPS, port: api, path: /v1/health/live }
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: { scheme: HTTPS, port: api, path: /v1/health/ready }
  periodSeconds: 2
  timeoutSeconds: 5
{{- end }}
