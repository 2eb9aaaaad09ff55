{{- $workload := dict "root" . "component" "agent" "values" .Values.agents }}
{{- $labels := include "verdigris.labels" $workload }}
{{- if and (not .Values.signers.replicas) (not .Values.agents.tokenSecret) }}
{{- fail "signers.replicas=0 requires agents.tokenSecret, with a join token of the existing cluster" }}
{{- else if and .Values.signers.replicas .Values.agents.externalSigners }}
{{- fail "agents.externalSigners requires signers.replicas=0" }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  {{- with (.Values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with (.Values.service).clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  internalTrafficPolicy: Local # each pod reaches the agent on its own Kubernetes node
  publishNotReadyAddresses: true # there is no other, and one with a full disk still answers
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: dns, port: 53, targetPort: dns, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: dns-tcp }
    - { name: consul-api, port: 8500, targetPort: consul-api }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-agent
spec:
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "verdigris.podMetadata" $workload | nindent 6 }}
    spec:
      {{- include "verdigris.pod" $workload | nindent 6 }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      initContainers:
        - name: volume # fsGroup does not apply to a hostPath volume
          image: {{ .Values.image | quote }}
          command: [sh, -ec, "mkdir -p /state/data /state/config && chown 999:999 /state/data /state/config"]
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [CHOWN] }
          resources: {{ toJson .Values.agents.resources }}
          volumeMounts:
            - { name: state, mountPath: /state }
        - name: join
          {{- include "verdigris.container" $workload | nindent 10 }}
          command: [bash, -ec]
          args:
            - |
              # On a new address, this obtains a new certificate.
              ADDRESS=$POD_IP:{{ .Values.ports.gossip }}
              {{- include "verdigris.join" $workload | nindent 14 }}
          env: {{- include "verdigris.env" $workload | nindent 12 }}
          volumeMounts: {{- include "verdigris.mounts" $workload | nindent 12 }}
      containers:
        # A client-side upgrade merges ports by number, and would drop dns-tcp (kubernetes#39188).
        # With the port in its name, the container is replaced as a whole.
        - name: verdigris{{ if ne (int .Values.ports.dns) 8600 }}-{{ .Values.ports.dns }}{{ end }}
          {{- include "verdigris.container" $workload | nindent 10 }}
          command: [verdigris, agent]
          env:
            {{- include "verdigris.nodeEnv" $workload | nindent 12 }}
            {{- with include "verdigris.bootstrap" . }}
            - { name: VERDIGRIS__GOSSIP__BOOTSTRAP, value: {{ quote . }} }
            {{- end }}
            - name: VERDIGRIS__DISCOVERY__DNS_ADDR
              value: "$(POD_IP):{{ .Values.ports.dns }}"
            - name: VERDIGRIS__DISCOVERY__CONSUL_API_ADDR
              value: "$(POD_IP):{{ .Values.ports.consulApi }}"
          ports:
            - { name: gossip, containerPort: {{ .Values.ports.gossip }}, protocol: UDP }
            - { name: gossip-tcp, containerPort: {{ .Values.ports.gossip }} }
            - { name: api, containerPort: {{ .Values.ports.api }} }
            - { name: dns, containerPort: {{ .Values.ports.dns }}, protocol: UDP }
            - { name: dns-tcp, containerPort: {{ .Values.ports.dns }} }
            - { name: consul-api, containerPort: {{ .Values.ports.consulApi }} }
          {{- include "verdigris.probes" . | nindent 10 }}
          volumeMounts: {{- include "verdigris.mounts" $workload | nindent 12 }}
      volumes:
        {{- include "verdigris.volumes" $workload | nindent 8 }}
        - name: state
          hostPath:
            path: {{ printf "%s/%s.%s" .Values.agents.hostPath .Release.Namespace .Release.Name | quote }}
            type: DirectoryOrCreate
