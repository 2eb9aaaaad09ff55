{{- if .Values.signers.replicas }}
{{- $workload := dict "root" . "component" "signer" "values" .Values.signers }}
{{- $labels := include "verdigris.labels" $workload }}
{{- $signers := include "verdigris.signers" . }}
{{- $address := printf "%s:%v" $signers .Values.ports.gossip }}
{{- $installed := lookup "v1" "Service" .Release.Namespace (print .Release.Name "-signers") }}
{{- if ne $address (dig "metadata" "annotations" "signers-address" $address $installed) }}
{{- fail "ports.gossip and clusterDomain cannot change, because certificates and join tokens contain them" }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-signers
  annotations: { signers-address: {{ quote $address }} }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node needs its peers to become ready
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: gossip, port: {{ .Values.ports.gossip }}, protocol: UDP }
    - { name: signer, port: {{ .Values.ports.gossip }}, protocol: TCP }
    - { name: api, port: {{ .Values.ports.api }} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-signers
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-signer
spec:
  serviceName: {{ .Release.Name }}-signers
  replicas: {{ .Values.signers.replicas }}
  podManagementPolicy: Parallel # a first pod without its volume needs the others
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "verdigris.podMetadata" $workload | nindent 6 }}
    spec:
      {{- include "verdigris.pod" $workload | nindent 6 }}
      {{- with .Values.signers.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson . }}
      {{- else }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      {{- end }}
      initContainers:
        - name: join
          {{- include "verdigris.container" $workload | nindent 10 }}
          command: [bash, -ec]
          args:
            - |
              # The certificate contains the pod's DNS name, so its IP address may change.
              ADDRESS=$NAME.{{ $signers }}:{{ .Values.ports.gossip }}
              # A token or a running signer shows that the cluster exists, and that this pod has lost its volume.
              if [ "$NAME" = {{ .Release.Name }}-signer-0 ] && [ ! -e /etc/verdigris/config.toml ] && [ ! -s /join/token ] &&
                ! timeout 10 bash -c ': </dev/tcp/{{ $signers }}/{{ .Values.ports.gossip }}' 2>/dev/null; then
                exec verdigris init --name "$NAME" --advertise "$ADDRESS" --ttl 1s --no-start "$@" >/dev/null
              fi
              {{- include "verdigris.join" $workload | nindent 14 }}
            - join # the script's name, followed by its arguments
            {{- range $key, $option := dict "backup" "--restore=" "caKey" "--ca-key=" "unverifiedUsers" "--unverified-users=" }}
            {{- with dig "restore" $key "" $.Values.signers }}
            - {{ print $option . | replace "$" "$$" | quote }}
            {{- end }}
            {{- end }}
          env: {{- include "verdigris.env" $workload | nindent 12 }}
          volumeMounts: {{- include "verdigris.mounts" $workload | nindent 12 }}
      containers:
        - name: verdigris
          {{- include "verdigris.container" $workload | nindent 10 }}
          command: [bash, -ec]
          args:
            - |
              # Until the token exists, the other signers cannot start, so the first must not wait for them.
              if [ -s /join/token ]; then
                export VERDIGRIS__GOSSIP__BOOTSTRAP={{ $signers }}:{{ .Values.ports.gossip }}
              fi
              {{- if include "verdigris.secretWriter" . }}
              create_token() {
                until [ -S /run/verdigris/admin.sock ]; do sleep 1; done
                until verdigris join-token create --uses unlimited --ttl unlimited --replace --kubernetes-secret "$@"; do
                  sleep 20
                done
              }
              # The signer with the CA's key creates the missing Secrets.
              if [ -e /var/lib/verdigris/pki/ca.key ]; then
                {{- if not .Values.signers.tokenSecret }}
                [ -s /join/token ] || create_token {{ .Release.Name }}-signer-token --signer
                {{- end }}
                {{- if not .Values.agents.tokenSecret }}
                [ -s /agent-token/token ] || create_token {{ .Release.Name }}-agent-token
                {{- end }}
              fi &
              {{- end }}
              exec verdigris agent
          env: {{- include "verdigris.nodeEnv" $workload | nindent 12 }}
          ports:
            - { name: gossip, containerPort: {{ .Values.ports.gossip }}, protocol: UDP }
            - { name: signer, containerPort: {{ .Values.ports.gossip }} }
            - { name: api, containerPort: {{ .Values.ports.api }} }
          {{- include "verdigris.probes" . | nindent 10 }}
          volumeMounts:
            {{- include "verdigris.mounts" $workload | nindent 12 }}
            - { name: agent-token, mountPath: /agent-token, readOnly: true }
      volumes:
        {{- include "verdigris.volumes" $workload | nindent 8 }}
        - name: agent-token
          secret: { secretName: {{ .Release.Name }}-agent-token, optional: true }
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.signers.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote .Values.signers.storage }} }
{{- end }}
