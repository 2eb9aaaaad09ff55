apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  10-chart.toml: |
    discovery.consul_api_anonymous = {{ .Values.consulApiAnonymous | quote }}
  20-values.toml: {{ toJson .Values.config }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-schema
data: {{ toJson .Values.schema }}
