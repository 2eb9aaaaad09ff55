{{- $labels := include "verdigris.labels" (list . "signer") }}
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
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations: {{- include "verdigris.annotations" . | nindent 8 }}
    spec:
      {{- include "verdigris.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      initContainers:
        - name: join
          {{- include "verdigris.container" . | nindent 10 }}
          command: [bash, -ec]
          args:
            - |
              # The certificate contains the pod's DNS name, so its IP address may change.
              ADDRESS=$NAME.{{ $signers }}:{{ .Values.ports.gossip }}
              # A token or a running signer shows that the cluster exists, and that this pod has lost its volume.
              if [ "$NAME" = {{ .Release.Name }}-signer-0 ] && [ ! -e /etc/verdigris/config.toml ] && [ ! -s /join/token ] &&
                ! timeout 10 bash -c ': </dev/tcp/{{ $signers }}/{{ .Values.ports.gossip }}' 2>/dev/null; then
                exec verdigris init --name "$NAME" --advertise "$ADDRESS" --ttl 1s --no-start >/dev/null
              fi
              {{- include "verdigris.join" . | nindent 14 }}
          env:
            - name: NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          resources: {{ toJson .Values.signers.resources }}
          volumeMounts:
            {{- include "verdigris.mounts" . | nindent 12 }}
      containers:
        - name: verdigris
          {{- include "verdigris.container" . | nindent 10 }}
          command: [bash, -ec]
          args:
            - |
              # Until the token exists, the other signers cannot start, so the first must not wait for them.
              if [ -s /join/token ]; then
                export VERDIGRIS__GOSSIP__BOOTSTRAP={{ $signers }}:{{ .Values.ports.gossip }}
              fi
              exec verdigris agent
          env: {{- include "verdigris.env" . | nindent 12 }}
            {{- range .Values.signers.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: gossip, containerPort: {{ .Values.ports.gossip }}, protocol: UDP }
            - { name: signer, containerPort: {{ .Values.ports.gossip }} }
            - { name: api, containerPort: {{ .Values.ports.api }} }
          {{- include "verdigris.probes" . | nindent 10 }}
          resources: {{ toJson .Values.signers.resources }}
          volumeMounts:
            {{- include "verdigris.mounts" . | nindent 12 }}
      volumes: {{- include "verdigris.volumes" (list . "signer") | nindent 8 }}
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
