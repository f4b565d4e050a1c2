# Prometheus alerting rules; list this file under rule_files. One Prometheus server must scrape
# every status port in a job named "skerry", with a "machine" label on each target.
groups:
  - name: skerry
    rules:
      - alert: SkerryClusterFailed
        expr: max(skerry_health_status) == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Some files cannot be read or written"
          description: "Run 'skerry health' for the cause and the recommended action."

      - alert: SkerryMassRewrite
        expr: max(skerry_mass_rewrites) > 0
        labels: {severity: critical}
        annotations:
          summary: "Many files were replaced with data that looks encrypted"
          description: "Run 'skerry --as admin health' for the user, the credential and the 'skerry undo' command."

      - alert: SkerryRaftNoLeader
        expr: max by (group) (skerry_raft_is_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Metadata group {{ $labels.group }} has no leader"
          description: "Its namespaces are unavailable. Restore the quorum by starting the metadata servers that are down."

      - alert: SkerryServerDown
        expr: up{job="skerry"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) is unreachable"
          description: "Check the server's process and log. Run 'skerry health' to see the impact."

      - alert: SkerryS3GatewayNotReady
        expr: skerry_s3_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster does not accept the S3 gateway on {{ $labels.machine }}"
          description: "Check its log. A gateway whose identity was revoked or has expired must join again."

      - alert: SkerryClusterDegraded
        expr: max(skerry_health_status) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The cluster has been degraded for an hour"
          description: "Run 'skerry health' for the problems and the recommended actions."

      - alert: SkerryReplicasMissing
        expr: max(skerry_replicas_missing) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Replicas have been missing for six hours"
          description: "Run 'skerry health' to see which storage nodes have pending repairs."

      - alert: SkerryMirrorUnhealthy
        expr: skerry_mirror_problems > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A mirror link is behind, frozen or failing"
          description: "Run 'skerry health' and 'skerry mirror status'."

      - alert: SkerryAsyncSiteBehind
        expr: skerry_async_site_backlog_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site }} is more than five minutes behind"
          description: "Check the site's storage nodes and the bandwidth of its link."

      - alert: SkerryStorageLowFreeSpace
        expr: skerry_storage_disk_free_bytes / skerry_storage_disk_capacity_bytes < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) has less than 10% free space"
          description: "Add a storage node or delete data. Run 'skerry node list' to see the free space of each node."

      - alert: SkerryStorageCorruption
        expr: increase(skerry_storage_scrub_corrupt_replicas_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The scrubber found corrupt replicas on {{ $labels.machine }} ({{ $labels.instance }})"
          description: "They are repaired automatically from healthy replicas. Replace the disk if this recurs."

      - alert: SkerryDigestMismatch
        expr: increase(skerry_storage_digest_mismatches_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) stored or received altered replicas"
          description: "A node may have been tampered with. Run 'skerry health' and check the metadata leader's log."

      - alert: SkerryStorageDiskFailed
        expr: skerry_storage_disks_failed > 0
        labels: {severity: warning}
        annotations:
          summary: "A disk of {{ $labels.machine }} ({{ $labels.instance }}) has failed"
          description: "Run 'skerry health' to identify the disk. Replace it, then touch storage.yaml."

      - alert: SkerryQuorumAtRisk
        expr: min by (group) (skerry_raft_voters_reachable <= skerry_raft_voters_required and skerry_raft_voters > 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Metadata group {{ $labels.group }} loses its quorum if one more voter fails"
          description: "Run 'skerry node list'. Start or add a metadata server, and do not restart the others."

      - alert: SkerryClusterLowCapacity
        expr: sum(skerry_storage_disk_free_bytes) / sum(skerry_storage_disk_capacity_bytes) < 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The storage nodes have {{ $value | humanizePercentage }} free space"
          description: "Add storage nodes or delete data, so that there is space to repair a failed node."

      - alert: SkerryMetadataLowFreeSpace
        expr: skerry_metadata_disk_free_bytes / skerry_metadata_disk_capacity_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The metadata disk of {{ $labels.machine }} ({{ $labels.instance }}) has less than 10% free space"
          description: "Free up space or enlarge the disk. A full server accepts only deletions."

      - alert: SkerryNamespaceNearQuota
        expr: >
          max by (namespace) (skerry_namespace_used_bytes / skerry_namespace_quota_bytes > 0.9
          or skerry_namespace_used_inodes / skerry_namespace_quota_inodes > 0.9)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} uses {{ $value | humanizePercentage }} of its quota"
          description: "Delete data, or raise the quota with 'skerry namespace set'."

      # The range bridges elections, during which no server reports a value.
      - alert: SkerryBackupMissing
        expr: max(max_over_time(skerry_backup_last_success_timestamp_seconds[5m])) == 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The metadata has never been backed up"
          description: "Run 'skerry backup create', and schedule backups."

      - alert: SkerryBackupTooOld
        expr: time() - max(skerry_backup_last_success_timestamp_seconds > 0) > 36 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last metadata backup is more than 36 hours old"
          description: "Run 'skerry health' and 'skerry backup list', and check the backup schedule."

      - alert: SkerryCompleteBackupMissing
        expr: max(max_over_time(skerry_backup_last_complete_timestamp_seconds[5m])) == 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "No backup contains file data"
          description: "The files would be lost with the cluster. Run 'skerry backup schedule --store NAME'."

      - alert: SkerryCompleteBackupTooOld
        expr: time() - max(skerry_backup_last_complete_timestamp_seconds > 0) > 36 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last backup with file data is more than 36 hours old"
          description: "Run 'skerry health' to see what would be lost and what delays the next backup."

      - alert: SkerryStoreUnavailable
        expr: max by (store) (skerry_store_failing_servers) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Some servers cannot use store {{ $labels.store }}"
          description: "Run 'skerry health' for the cause."

      - alert: SkerryStoreUploadBehind
        expr: max by (store) (max_over_time(skerry_store_backlog_seconds[5m])) > 3600
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Uploads to store {{ $labels.store }} have been over an hour behind for six hours"
          description: "Run 'skerry health', and check the workers and their bandwidth to the store."

      - alert: SkerryMirrorLagging
        expr: >
          max by (namespace, link) (skerry_mirror_lag_seconds > 2 * skerry_mirror_interval_seconds + 300
          and skerry_mirror_paused == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.link }} of {{ $labels.namespace }} is {{ $value | humanizeDuration }} behind"
          description: "Run 'skerry mirror status', and check the mirror service and its bandwidth."

      - alert: SkerrySyncJobsOverdue
        expr: max(skerry_sync_jobs_overdue) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "Overdue sync jobs: {{ $value }}"
          description: "Run 'skerry sync status --all'. The usual cause is a device that is switched off."

  - name: skerry-certificates
    interval: 5m
    rules:
      - alert: SkerryServerCertificateExpiring
        expr: skerry_certificate_expiry_timestamp_seconds{certificate="server"} - time() < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.machine }} ({{ $labels.instance }}) expires within 30 days"
          description: "Automatic renewal has failed. Check the server's log and that it can write its certificate."

      - alert: SkerryCaExpiring
        expr: min(skerry_certificate_expiry_timestamp_seconds{certificate="ca"}) - time() < 365 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The cluster's certificate authority expires within a year"
          description: "Run 'skerry key rotate --ca'."

      # Servers forget the certificates when they restart, so the range covers a certificate's lifetime.
      - alert: SkerryAdminCertificateExpiring
        expr: max(max_over_time(skerry_admin_certificate_expiry_timestamp_seconds[90d]) > 0) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "Every administrator certificate in use expires within 14 days"
          description: "Renew an administrator's certificate, then run 'skerry health' with it."
