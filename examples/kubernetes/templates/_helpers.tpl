{{/* The DNS name of the headless Service, which resolves to all signers. */}}
{{- define "verdigris.signers" -}}
{{ .Release.Name }}-signers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes a list of the root context and the component. */}}
{{- define "verdigris.labels" -}}
app.kubernetes.io/name: verdigris
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Some keys apply only when a node starts, so a change of `config` restarts the pods. They reload the rest. */}}
{{- define "verdigris.annotations" -}}
checksum/config: {{ sha256sum .Values.config | quote }}
{{- end }}

{{- define "verdigris.pod" -}}
terminationGracePeriodSeconds: 60
enableServiceLinks: false
automountServiceAccountToken: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - { key: kubernetes.io/arch, operator: In, values: {{ toJson .Values.architectures }} }
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch # keeps the mode of the private keys
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* The volumes besides the node's state. Takes a list of the root context and the component. */}}
{{- define "verdigris.volumes" -}}
- name: settings
  configMap: { name: {{ (first .).Release.Name }}-settings }
- name: token
  secret: { secretName: {{ (first .).Release.Name }}-{{ last . }}-token, optional: true }
- { name: run, emptyDir: {} }
- { name: tmp, emptyDir: {} }
{{- end }}

{{- define "verdigris.container" -}}
image: {{ .Values.image | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "verdigris.mounts" -}}
- { name: state, mountPath: /var/lib/verdigris, subPath: data }
- { name: state, mountPath: /etc/verdigris, subPath: config }
- { name: settings, mountPath: /etc/verdigris/config.d, readOnly: true }
- { name: run, mountPath: /run/verdigris }
- { name: tmp, mountPath: /tmp }
- { name: token, mountPath: /join, readOnly: true }
{{- end }}

{{- define "verdigris.env" -}}
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- { name: VERDIGRIS__PKI__JOIN_TOKEN_FILE, value: /join/token }
- name: VERDIGRIS__API__BIND_ADDR
  value: "127.0.0.1:{{ .Values.ports.api }},$(POD_IP):{{ .Values.ports.api }}"
{{- end }}

{{/* Shell lines that join the cluster. A pod that is already a member needs no token. */}}
{{- define "verdigris.join" -}}
until [ -e /etc/verdigris/config.toml ] || [ -s /join/token ]; do sleep 2; done
exec verdigris join --token-file /join/token --via {{ include "verdigris.signers" . }}:{{ .Values.ports.gossip }} \
  --name "$NAME" --advertise "$ADDRESS" --no-start
{{- end }}

{{- define "verdigris.probes" -}}
# Opening a large database can take minutes.
startupProbe:
  httpGet: { scheme: HTTPS, port: api, path: /v1/health/live }
  periodSeconds: 2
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
