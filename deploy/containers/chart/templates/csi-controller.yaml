{{- if or .Values.csi.enabled .Values.csi.externalSecret }}
{{- $snapshots := .Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1" }}
{{- with dict "role" "csi-controller" "Release" .Release "Chart" .Chart "Values" .Values }}
{{- $name := printf "%s-csi-controller" .Release.Name }}
{{- $driver := printf "%s.csi.skerry.io" .Release.Name }}
{{- $csi := .Values.csi }}
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: {{ $driver }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
spec:
  # Attaching a volume gives the node its access.
  attachRequired: true
  fsGroupPolicy: File
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
provisioner: {{ $driver }}
allowVolumeExpansion: true
reclaimPolicy: {{ $csi.reclaimPolicy }}
{{- if $snapshots }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
  annotations:
    # For this driver only.
    snapshot.storage.kubernetes.io/is-default-class: "true"
driver: {{ $driver }}
deletionPolicy: Delete
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, update]}
  - {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [list, watch, create, update, patch]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses, csinodes], verbs: [get, list, watch]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattributesclasses], verbs: [get, list, watch]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [get, list, watch, patch]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments/status], verbs: [patch]}
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots, volumesnapshotcontents, volumesnapshotcontents/status]
    verbs: [get, list, watch, update, patch]
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, delete]}
  {{- with $csi.secrets }}
  # Only by name, because the master key is a Secret too.
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ toJson . }}, verbs: [get]}
  {{- end }}
{{- range $kind := list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace }}}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "skerry.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "skerry.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "skerry.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: controller
    spec:
      {{- $account := dict "serviceAccountName" $name "automountServiceAccountToken" true }}
      {{- include "skerry.pod" . | fromYaml | merge $account | toYaml | nindent 6 }}
      {{- if not $csi.externalSecret }}
      # The admin secret makes this pod's machine as trusted as the metadata servers.
      nodeSelector: {{ toJson .Values.metadata.nodeSelector }}
      tolerations: {{ toJson .Values.metadata.tolerations }}
      # Only this container has an administrator's identity.
      initContainers:
        - name: authorize
          {{- include "skerry.container" . | nindent 10 }}
          command: [sh, -euc]
          args:
            - |
              umask 077
              skerry enroll admin --metadata $METADATA_SERVERS
              skerry csi authorize /kubernetes --replace >/run/credential/credential
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-servers}
          resources:
            requests: {cpu: 10m, memory: 128Mi}
          volumeMounts:
            - {name: admin, mountPath: /var/lib/skerry}
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /etc/skerry/secrets, readOnly: true}
            - {name: credential, mountPath: /run/credential}
      {{- end }}
      containers:
        - name: controller
          {{- include "skerry.container" . | nindent 10 }}
          args:
            - csi
            - controller
            - --name={{ $driver }}
            - --socket=/run/csi/csi.sock
            - --credential=/run/credential/credential
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 768Mi}
          volumeMounts:
            - {name: home, mountPath: /var/lib/skerry}
            - {name: tmp, mountPath: /tmp}
            - {name: socket, mountPath: /run/csi}
            - {name: credential, mountPath: /run/credential, readOnly: true}
        {{- range $sidecar := list "provisioner" "attacher" "resizer" (ternary "snapshotter" "" $snapshots) | compact }}
        - {{- include "skerry.sidecar" (dict "role" $sidecar "Values" $.Values) | nindent 10 }}
          args:
            - --csi-address=/run/csi/csi.sock
            - --timeout=2m
            - --leader-election
            - --leader-election-namespace={{ $.Release.Namespace }}
            {{- if eq $sidecar "resizer" }}
            - --handle-volume-inuse-error=false
            {{- end }}
          volumeMounts:
            - {name: socket, mountPath: /run/csi}
        {{- end }}
      volumes:
        - {name: home, emptyDir: {}}
        - {name: socket, emptyDir: {}}
        {{- with $csi.externalSecret }}
        - {name: tmp, emptyDir: {}}
        - name: credential
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ quote . }}}
        {{- else }}
        - {name: admin, emptyDir: {medium: Memory}}
        - {name: credential, emptyDir: {}}
        {{- include "skerry.volumes" (dict "role" "admin" "Release" .Release) | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
