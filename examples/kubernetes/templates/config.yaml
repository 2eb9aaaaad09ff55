{{- /*
A node does not watch its schema files, but it applies them when db.schema_paths changes. So each name contains a
checksum, and the files share a ConfigMap with that key, which Kubernetes updates atomically. The leading dot hides
them from the scan of config.d.
*/}}
{{- $files := dict }}
{{- $paths := list }}
{{- range $name, $text := .Values.schema }}
{{- $file := printf ".%s-%s" (sha256sum $text | trunc 12) $name }}
{{- $_ := set $files $file $text }}
{{- $paths = append $paths (print "/etc/verdigris/config.d/" $file) }}
{{- end }}
{{- range $component, $values := dict "agent" .Values.agents "signer" .Values.signers }}
{{- if or (eq $component "agent") $values.replicas }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "verdigris.configMap" (dict "root" $ "component" $component) }}
data:
  10-chart.toml: |
    discovery.consul_api_anonymous = {{ $.Values.consulApiAnonymous | quote }}
    {{- if $paths }}
    db.schema_paths = {{ toJson $paths }}
    {{- end }}
  20-values.toml: {{ toJson $.Values.config }}
  30-{{ $component }}s.toml: {{ $values.config | default "" | toJson }}
  {{- range $file, $text := $files }}
  {{ quote $file }}: {{ toJson $text }}
  {{- end }}
{{- end }}
{{- end }}
