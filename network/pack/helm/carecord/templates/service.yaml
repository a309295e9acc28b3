# Plain TCP: members authenticate each other by their TLS certificates.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "carecord.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  {{- if not .Values.service.sourceRanges }}
  {{- fail "service.sourceRanges is required for a LoadBalancer" }}
  {{- end }}
  loadBalancerSourceRanges: {{ toJson .Values.service.sourceRanges }}
  externalTrafficPolicy: Local # Nodes limit connections by the caller's address.
  {{- end }}
  publishNotReadyAddresses: true # A portal that is not ready must not cut off the nodes.
  selector: {{- include "carecord.labels" . | nindent 4 }}
  ports:
    - { name: peer, port: 7051 }
    - { name: ca, port: 7054 }
    {{- if .Values.organisation.orderer }}
    - { name: orderer, port: 7050 }
    - { name: cluster, port: 7052 }
    {{- end }}
