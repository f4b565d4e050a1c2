{{- if not .Values.csi.externalSecret }}
{{- with dict "role" "admin" "Release" .Release "Chart" .Chart "Values" .Values }}
# Keeps a valid administrator identity for kubectl exec, and applies the backup schedule.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-admin
  labels: {{- include "skerry.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "skerry.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "skerry.labels" . | nindent 8 }}
    spec:
      {{- include "skerry.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 1
      # This pod is as trusted as the metadata servers.
      nodeSelector: {{ toJson .Values.metadata.nodeSelector }}
      tolerations: {{ toJson .Values.metadata.tolerations }}
      containers:
        - name: admin
          {{- include "skerry.container" . | nindent 10 }}
          command: [sh, -euc]
          args:
            - |
              skerry enroll admin --metadata $METADATA_SERVERS
              {{- if eq .Values.backup.every "off" }}
              skerry backup schedule --off
              {{- else if .Values.backup.every }}
              {{- if eq (empty .Values.backup.store) (not .Values.backup.metadataOnly) }}
              {{- fail "backup.every needs either backup.store, or backup.metadataOnly for backups without file data" }}
              {{- end }}
              # The pod keeps running, so that a missing store can be added in it.
              until skerry backup schedule --every {{ .Values.backup.every }} --keep {{ .Values.backup.keep }} \
                {{ if .Values.backup.store }}--store {{ .Values.backup.store }}{{ else }}--metadata-only{{ end }}; do sleep 10; done
              {{- end }}
              touch /tmp/ready
              while sleep 1d; do skerry enroll admin --metadata $METADATA_SERVERS || true; done
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-servers}
          resources:
            requests: {cpu: 10m, memory: 128Mi}
            limits: {memory: 1536Mi}
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: home, mountPath: /var/lib/skerry}
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /etc/skerry/secrets, readOnly: true}
      volumes:
        - {name: home, emptyDir: {}}
        {{- include "skerry.volumes" . | nindent 8 }}
{{- end }}
{{- end }}
