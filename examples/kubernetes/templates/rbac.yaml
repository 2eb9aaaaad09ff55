{{- with include "verdigris.secretWriter" . }}
{{- if not $.Values.signers.serviceAccountName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote . }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Release.Name }}-join-tokens
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames:
      {{- if not $.Values.signers.tokenSecret }}
      - {{ $.Release.Name }}-signer-token
      {{- end }}
      {{- if not $.Values.agents.tokenSecret }}
      - {{ $.Release.Name }}-agent-token
      {{- end }}
    verbs: [create, patch] # With server-side apply, the names also limit `create`.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Release.Name }}-join-tokens
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $.Release.Name }}-join-tokens }
subjects:
  - { kind: ServiceAccount, name: {{ quote . }}, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
