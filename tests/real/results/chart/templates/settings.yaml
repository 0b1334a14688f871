{{- if .Values.broken }}{{ fail (printf "the broker refuses %s" (toJson .Values.broker)) }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/managed-by: Helm}
  annotations: {meta.helm.sh/release-name: {{ .Release.Name }}, meta.helm.sh/release-namespace: default}
data:
  all: {{ toJson .Values | quote }}
