{{- if .Values.portal.enabled }}
{{- if .Values.bootstrap }}
{{- fail "the portal needs a channel: join the network, and then set bootstrap to false" }}
{{- end }}
{{- $portal := .Values.portal }}
{{- $host := required "portal.host is required" $portal.host }}
# A Secret, because the URL in code_hook can contain a password.
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-portal
  labels: {{- include "carecord.labels" . | nindent 4 }}
stringData:
  portal.toml: |
    organisation = {{ quote .Values.organisation.name }}
    channel = {{ quote $portal.channel }}
    listen = "0.0.0.0:8080"
    address = "https://{{ $host }}"
    behind_proxy = true
    {{- $portal.config | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-portal
  labels: {{- include "carecord.labels" . | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector: {{- include "carecord.labels" . | nindent 4 }}
  ports:
    - { name: http, port: 8080 }
{{- if $portal.ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-portal
  labels: {{- include "carecord.labels" . | nindent 4 }}
  annotations: {{ toJson $portal.ingress.annotations }}
spec:
  {{- with $portal.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      secretName: {{ required "portal.ingress.tlsSecret is required" $portal.ingress.tlsSecret | quote }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ .Release.Name }}-portal, port: { name: http } }
{{- end }}
{{- end }}
