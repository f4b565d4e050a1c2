# See docs/operations/containers.md. Values marked "fixed" cannot change after installation.

image:
  # Required: the repository to which you pushed the image.
  repository: ""
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Fixed. The site of all servers.
site: a
# Fixed. The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# Whether Helm creates the Secrets that are missing. Tools that render the chart offline must set this to false.
generateSecrets: true

# Keeps the metadata servers apart, and likewise the storage nodes. With "preferred", all replicas may share a machine.
antiAffinity: required
topologyKey: kubernetes.io/hostname

# Pods whose servers have been removed with skerry node remove. Lowering a replica count requires listing them.
removedPods: []

# A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, for S3 stores.
storeSecret: ""

javaOptions: ""
# The pause between two pods in a rolling update, in which a server catches up.
minReadySeconds: 30

metadata:
  replicas: 3
  heapMiB: 1024
  # The memory request and limit are twice the heap plus this.
  extraMemoryMiB: 256
  cpu: 500m
  # Fixed. An empty storageClass selects the default class.
  volume: {size: 32Gi, storageClass: ""}
  # Configuration keys in dotted form, such as nodeOutTimeout: 30m. See docs/reference/configuration.md.
  config: {}
  nodeSelector: {}
  tolerations: []

storage:
  replicas: 3
  heapMiB: 512
  extraMemoryMiB: 1024
  cpu: 500m
  volume: {size: 100Gi, storageClass: ""}
  config: {}
  nodeSelector: {}
  tolerations: []

worker:
  replicas: 1
  heapMiB: 512
  extraMemoryMiB: 256
  cpu: 250m
  # Holds only the worker's identity.
  volume: {size: 1Gi, storageClass: ""}
  nodeSelector: {}
  tolerations: []

# S3 gateways, behind the Service RELEASE-s3 on port 9430.
s3:
  replicas: 0
  # Required if there are replicas: a kubernetes.io/tls Secret for the names that clients use.
  tlsSecret: ""
  # The URL that skerry s3 key create prints. Defaults to the Service's name in the cluster.
  publicUrl: ""
  # If set, BUCKET.domain addresses a bucket.
  domain: ""
  serviceType: ClusterIP
  heapMiB: 512
  extraMemoryMiB: 256
  cpu: 250m
  nodeSelector: {}
  tolerations: []

# The shared console, behind the Service RELEASE-console on port 9440.
console:
  replicas: 0
  # Required if there are replicas: a kubernetes.io/tls Secret for the name that browsers use.
  tlsSecret: ""
  # The URL in invitations and share links. Defaults to the Service's name in the cluster.
  publicUrl: ""
  serviceType: ClusterIP
  heapMiB: 512
  extraMemoryMiB: 256
  cpu: 250m
  nodeSelector: {}
  tolerations: []

# The CSI driver RELEASE.csi.skerry.io and the storage class RELEASE. See docs/guides/kubernetes.md.
csi:
  enabled: false
  # For a Skerry cluster elsewhere: a Secret whose key "credential" is the output of skerry csi authorize. The chart
  # then installs the driver and nothing else.
  externalSecret: ""
  # Secrets in the release's namespace that storage classes and static volumes may name.
  secrets: []
  # Fixed. The files of a deleted claim stay for a week with Delete, and until you delete them with Retain.
  reclaimPolicy: Delete
  kubeletDir: /var/lib/kubelet
  sidecars:
    # Required: the repository prefix of the Kubernetes project's sig-storage images, or of your copies.
    repository: ""
    provisioner: csi-provisioner:v5.3.0
    attacher: csi-attacher:v4.9.0
    resizer: csi-resizer:v1.14.0
    # Runs only if the VolumeSnapshot API is installed.
    snapshotter: csi-snapshotter:v8.3.0
    registrar: csi-node-driver-registrar:v2.14.0
  # The nodes that can mount volumes.
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{operator: Exists}]

backup:
  # The interval of backups, such as 1d, or "off". If empty, the chart leaves the schedule alone.
  every: ""
  keep: 7
  # The name that you gave to skerry store add.
  store: ""
  # Instead of a store: save no file data.
  metadataOnly: false
  # A ReadWriteMany claim for metadata backups. Without one, they are on the volumes of the metadata servers.
  existingClaim: ""

# For the Prometheus Operator. The pods also carry prometheus.io annotations.
podMonitor:
  enabled: false
  labels: {}
