{{- $organisation := .Values.organisation }}
{{- $name := required "organisation.name is required" $organisation.name }}
{{- if not (has $organisation.kind (list "hospital" "insurer" "research")) }}
{{- fail "organisation.kind must be hospital, insurer or research" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "carecord.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}
  replicas: 1 # A second replica would generate other keys under the same name.
  updateStrategy:
    type: OnDelete # The members agree on when each host restarts.
  selector:
    matchLabels: {{- include "carecord.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "carecord.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: {{ ternary "maintenance" "host" .Values.maintenance }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true # The first process of the pod then reaps what a killed node leaves behind.
      terminationGracePeriodSeconds: 60
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        {{- if .Values.maintenance }}
        - name: copy-sleep # The carecord image has no program that only waits.
          args: [cp, /bin/sleep, /exchange/sleep]
          {{- include "carecord.tools" . | nindent 10 }}
        {{- else }}
        {{- if .Values.bootstrap }}
        - name: bootstrap
          args:
            - org
            - new
            - {{ quote $name }}
            - --kind={{ $organisation.kind }}
            - --host={{ required "organisation.host is required" $organisation.host }}
            - --out={{ $name }}.card
            {{- if $organisation.orderer }}
            - --orderer
            {{- end }}
          {{- include "carecord.container" (list . "ca") | nindent 10 }}
        {{- end }}
        - name: configure-prometheus
          args: [network, prometheus]
          {{- include "carecord.container" (list . "tools") | nindent 10 }}
        {{- if .Values.portal.enabled }}
        - name: configure-portal
          args: [portal, add, {{ quote $name }}, --config=/etc/carecord/portal.toml, --no-start]
          {{- include "carecord.container" (list . "portal") | nindent 10 }}
        {{- end }}
        {{- end }}
      containers:
        {{- if .Values.maintenance }}
        - name: maintenance
          command: [/exchange/sleep, infinity]
          {{- include "carecord.container" (list . "ca") | nindent 10 }}
        {{- else }}
        # It restarts a node that ends, hangs or is stuck, so it needs no liveness probe.
        - name: host
          args: [network, run]
          {{- include "carecord.container" (list . "host") | nindent 10 }}
          {{- if .Values.portal.enabled }}
          {{- with .Values.portal.envSecret }}
          envFrom:
            - prefix: PORTAL__
              secretRef: { name: {{ quote . }} }
          {{- end }}
          # Not /healthz: patients must be able to revoke while the peer is down.
          readinessProbe:
            httpGet: { path: /, port: 8080 }
            timeoutSeconds: 8
          {{- end }}
        {{- range .Values.extraContainers }}
        - {{ toJson . }}
        {{- end }}
        {{- end }}
        - name: exchange # `kubectl cp` needs tar.
          args: [sleep, infinity]
          {{- include "carecord.tools" . | nindent 10 }}
      volumes:
        - { name: exchange, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        {{- if .Values.portal.enabled }}
        - name: portal
          secret: { secretName: {{ .Release.Name }}-portal }
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote .Values.storage.size }} }
