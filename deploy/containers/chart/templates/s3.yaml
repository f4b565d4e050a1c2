{{- if .Values.s3.replicas }}
{{- with dict "role" "s3" "Release" .Release "Chart" .Chart "Values" .Values }}
{{- $s3 := .Values.s3 }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-s3
  labels: {{- include "skerry.labels" . | nindent 4 }}
spec:
  type: {{ $s3.serviceType }}
  selector: {{- include "skerry.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 9430}
---
# Gateways keep no state. Each pod enrolls with an identity of its own.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-s3
  labels: {{- include "skerry.labels" . | nindent 4 }}
spec:
  replicas: {{ $s3.replicas }}
  selector:
    matchLabels: {{- include "skerry.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "skerry.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: server
        prometheus.io/scrape: "true"
        prometheus.io/port: "9432"
    spec:
      {{- include "skerry.pod" . | nindent 6 }}
      nodeSelector: {{ toJson $s3.nodeSelector }}
      tolerations: {{ toJson $s3.tolerations }}
      affinity:
        podAntiAffinity:
          {{- $selector := dict "matchLabels" (include "skerry.selector" . | fromYaml) }}
          {{- $term := dict "topologyKey" .Values.topologyKey "labelSelector" $selector | toJson }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {{ $term }}}
      initContainers:
        - name: enroll
          {{- include "skerry.container" . | nindent 10 }}
          {{- include "skerry.resources" . | nindent 10 }}
          args: [enroll, gateway, "--metadata=$(METADATA_SERVERS)"]
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-servers}
          volumeMounts:
            - {name: home, mountPath: /var/lib/skerry}
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /etc/skerry/secrets, readOnly: true}
      containers:
        - name: server
          {{- include "skerry.container" . | nindent 10 }}
          {{- include "skerry.resources" . | nindent 10 }}
          args:
            - s3
            - serve
            - --site={{ .Values.site }}
            - --listen=0.0.0.0:9430
            - --status-listen=0.0.0.0:9432
            - --tls-cert=/etc/skerry/tls/tls.crt
            - --tls-key=/etc/skerry/tls/tls.key
            - --public-url={{ $s3.publicUrl | default (printf "https://%s:9430" (include "skerry.domain" .)) }}
            {{- with $s3.domain }}
            - --domain={{ . }}
            {{- end }}
          env:
            - {name: SKERRY_JAVA_OPTS, value: {{ printf "-Xmx%dm %s" (int $s3.heapMiB) .Values.javaOptions | quote }}}
          ports:
            - {name: https, containerPort: 9430}
            - {name: status, containerPort: 9432}
          startupProbe:
            httpGet: {path: /livez, port: status}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: status}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: status}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: home, mountPath: /var/lib/skerry}
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/skerry/tls, readOnly: true}
      volumes:
        - {name: home, emptyDir: {}}
        - name: tls
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ required "s3.tlsSecret must name a TLS Secret" $s3.tlsSecret | quote }}}
        {{- include "skerry.volumes" (dict "role" "gateway" "Release" .Release) | nindent 8 }}
{{- end }}
{{- end }}
