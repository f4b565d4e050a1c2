# Cases for `promtool test rules`, run by AlertRulesTest. In each case, the alert is quiet for longer than its delay
# and then fires. The clock starts at Unix time 0.
rule_files: [../../dist/prometheus/skerry-alerts.yml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      - series: skerry_health_status{instance="leader"}
        values: 1+0x6 2+0x6
      - series: skerry_health_status{instance="follower"}
        values: NaN+0x12
    alert_rule_test:
      - {alertname: SkerryClusterFailed, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryClusterFailed
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Some files cannot be read or written"
              description: "Run 'skerry health' for the cause and the recommended action."

  - interval: 5m
    input_series:
      - series: skerry_raft_is_leader{group="1", instance="m1"}
        values: 1+0x6 0+0x6
      - series: skerry_raft_is_leader{group="1", instance="m2"}
        values: 0+0x12
    alert_rule_test:
      - {alertname: SkerryRaftNoLeader, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryRaftNoLeader
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, group: "1"}
            exp_annotations:
              summary: "Metadata group 1 has no leader"
              description: "Its namespaces are unavailable. Restore the quorum by starting the metadata servers that are down."

  - interval: 5m
    input_series:
      - series: up{job="skerry", machine="node1", instance="node1:9412"}
        values: 1+0x6 0+0x6
      - series: up{job="skerry-clients"}
        values: 0+0x12
    alert_rule_test:
      - {alertname: SkerryServerDown, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryServerDown
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "skerry", machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "node1 (node1:9412) is unreachable"
              description: "Check the server's process and log. Run 'skerry health' to see the impact."

  - interval: 5m
    input_series:
      - series: skerry_health_status{instance="leader"}
        values: 0+0x18 1+0x18
      - series: skerry_health_status{instance="follower"}
        values: NaN+0x36
    alert_rule_test:
      - {alertname: SkerryClusterDegraded, eval_time: 1h30m, exp_alerts: []}
      - alertname: SkerryClusterDegraded
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The cluster has been degraded for an hour"
              description: "Run 'skerry health' for the problems and the recommended actions."

  - interval: 5m
    input_series:
      - series: skerry_replicas_missing{instance="leader"}
        values: 0+0x78 3+0x78
      - series: skerry_replicas_missing{instance="follower"}
        values: NaN+0x156
    alert_rule_test:
      - {alertname: SkerryReplicasMissing, eval_time: 6h30m, exp_alerts: []}
      - alertname: SkerryReplicasMissing
        eval_time: 13h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Replicas have been missing for six hours"
              description: "Run 'skerry health' to see which storage nodes have pending repairs."

  - interval: 5m
    input_series:
      - series: skerry_mirror_problems{instance="leader"}
        values: 0+0x6 1+0x6
      - series: skerry_mirror_problems{instance="follower"}
        values: NaN+0x12
    alert_rule_test:
      - {alertname: SkerryMirrorUnhealthy, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryMirrorUnhealthy
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: "leader"}
            exp_annotations:
              summary: "A mirror link is behind, frozen or failing"
              description: "Run 'skerry health' and 'skerry mirror status'."

  - interval: 5m
    input_series:
      - series: skerry_mass_rewrites{instance="leader"}
        values: 0 0 1
      - series: skerry_mass_rewrites{instance="follower"}
        values: NaN+0x2
    alert_rule_test:
      - {alertname: SkerryMassRewrite, eval_time: 5m, exp_alerts: []}
      - alertname: SkerryMassRewrite
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Many files were replaced with data that looks encrypted"
              description: "Run 'skerry --as admin health' for the user, the credential and the 'skerry undo' command."

  - interval: 5m
    input_series:
      - series: skerry_async_site_backlog_seconds{site="b"}
        values: 300+0x6 301+0x6
    alert_rule_test:
      - {alertname: SkerryAsyncSiteBehind, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryAsyncSiteBehind
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, site: "b"}
            exp_annotations:
              summary: "Site b is more than five minutes behind"
              description: "Check the site's storage nodes and the bandwidth of its link."

  - interval: 5m
    input_series:
      - series: skerry_storage_disk_free_bytes{machine="node1", instance="node1:9412"}
        values: 10+0x6 9+0x6
      - series: skerry_storage_disk_capacity_bytes{machine="node1", instance="node1:9412"}
        values: 100+0x12
    alert_rule_test:
      - {alertname: SkerryStorageLowFreeSpace, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryStorageLowFreeSpace
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "node1 (node1:9412) has less than 10% free space"
              description: "Add a storage node or delete data. Run 'skerry node list' to see the free space of each node."

  - interval: 5m
    input_series:
      - series: skerry_storage_scrub_corrupt_replicas_total{machine="node1", instance="node1:9412"}
        values: 2+0x6 3+0x6
    alert_rule_test:
      - {alertname: SkerryStorageCorruption, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryStorageCorruption
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "The scrubber found corrupt replicas on node1 (node1:9412)"
              description: "They are repaired automatically from healthy replicas. Replace the disk if this recurs."

  - interval: 5m
    input_series:
      - series: skerry_storage_digest_mismatches_total{machine="node1", instance="node1:9412"}
        values: 2+0x6 3+0x6
    alert_rule_test:
      - {alertname: SkerryDigestMismatch, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryDigestMismatch
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "node1 (node1:9412) stored or received altered replicas"
              description: "A node may have been tampered with. Run 'skerry health' and check the metadata leader's log."

  - interval: 5m
    input_series:
      - series: skerry_storage_disks_failed{machine="node1", instance="node1:9412"}
        values: 0+0x6 1+0x6
    alert_rule_test:
      - {alertname: SkerryStorageDiskFailed, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryStorageDiskFailed
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "A disk of node1 (node1:9412) has failed"
              description: "Run 'skerry health' to identify the disk. Replace it, then touch storage.yaml."

  - interval: 5m
    input_series:
      - series: skerry_raft_voters{group="1"}
        values: 3+0x12
      - series: skerry_raft_voters_required{group="1"}
        values: 2+0x12
      - series: skerry_raft_voters_reachable{group="1"}
        values: 3+0x6 2+0x6
      - series: skerry_raft_voters{group="single"}
        values: 1+0x12
      - series: skerry_raft_voters_required{group="single"}
        values: 1+0x12
      - series: skerry_raft_voters_reachable{group="single"}
        values: 1+0x12
      - series: skerry_raft_voters{group="five"}
        values: 5+0x12
      - series: skerry_raft_voters_required{group="five"}
        values: 3+0x12
      - series: skerry_raft_voters_reachable{group="five"}
        values: 4+0x12
    alert_rule_test:
      - {alertname: SkerryQuorumAtRisk, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryQuorumAtRisk
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, group: "1"}
            exp_annotations:
              summary: "Metadata group 1 loses its quorum if one more voter fails"
              description: "Run 'skerry node list'. Start or add a metadata server, and do not restart the others."

  - interval: 5m
    input_series:
      - series: skerry_storage_disk_free_bytes{instance="s1"}
        values: 5+0x12
      - series: skerry_storage_disk_free_bytes{instance="s2"}
        values: 35+0x6 25+0x6
      - series: skerry_storage_disk_capacity_bytes{instance="s1"}
        values: 100+0x12
      - series: skerry_storage_disk_capacity_bytes{instance="s2"}
        values: 100+0x12
    alert_rule_test:
      - {alertname: SkerryClusterLowCapacity, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryClusterLowCapacity
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The storage nodes have 15% free space"
              description: "Add storage nodes or delete data, so that there is space to repair a failed node."

  - interval: 5m
    input_series:
      - series: skerry_metadata_disk_free_bytes{machine="node1", instance="node1:9402"}
        values: 10+0x6 9+0x6
      - series: skerry_metadata_disk_capacity_bytes{machine="node1", instance="node1:9402"}
        values: 100+0x12
    alert_rule_test:
      - {alertname: SkerryMetadataLowFreeSpace, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryMetadataLowFreeSpace
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, machine: "node1", instance: "node1:9402"}
            exp_annotations:
              summary: "The metadata disk of node1 (node1:9402) has less than 10% free space"
              description: "Free up space or enlarge the disk. A full server accepts only deletions."

  - interval: 5m
    input_series:
      - series: skerry_namespace_used_bytes{namespace="data"}
        values: 90+0x6 95+0x6
      - series: skerry_namespace_quota_bytes{namespace="data"}
        values: 100+0x12
      - series: skerry_namespace_used_bytes{namespace="unlimited"}
        values: 500+0x12
    alert_rule_test:
      - {alertname: SkerryNamespaceNearQuota, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryNamespaceNearQuota
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: "data"}
            exp_annotations:
              summary: "Namespace data uses 95% of its quota"
              description: "Delete data, or raise the quota with 'skerry namespace set'."

  - interval: 5m
    input_series:
      - series: skerry_namespace_used_inodes{namespace="data"}
        values: 90+0x6 95+0x6
      - series: skerry_namespace_quota_inodes{namespace="data"}
        values: 100+0x12
    alert_rule_test:
      - {alertname: SkerryNamespaceNearQuota, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryNamespaceNearQuota
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: "data"}
            exp_annotations:
              summary: "Namespace data uses 95% of its quota"
              description: "Delete data, or raise the quota with 'skerry namespace set'."

  - interval: 5m
    input_series:
      - series: skerry_backup_last_success_timestamp_seconds{instance="leader"}
        values: 1+0x78 0+0x78
      - series: skerry_backup_last_success_timestamp_seconds{instance="follower"}
        values: NaN+0x156
    alert_rule_test:
      - {alertname: SkerryBackupMissing, eval_time: 6h30m, exp_alerts: []}
      - alertname: SkerryBackupMissing
        eval_time: 13h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The metadata has never been backed up"
              description: "Run 'skerry backup create', and schedule backups."

  - interval: 5m
    input_series:
      - series: skerry_backup_last_success_timestamp_seconds{instance="leader"}
        values: 60+0x438
      - series: skerry_backup_last_success_timestamp_seconds{instance="follower"}
        values: NaN+0x438
    alert_rule_test:
      - {alertname: SkerryBackupTooOld, eval_time: 36h, exp_alerts: []}
      - alertname: SkerryBackupTooOld
        eval_time: 36h30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The last metadata backup is more than 36 hours old"
              description: "Run 'skerry health' and 'skerry backup list', and check the backup schedule."

  - interval: 5m
    input_series:
      - series: skerry_backup_last_complete_timestamp_seconds{instance="leader"}
        values: 0+0x300
    alert_rule_test:
      - {alertname: SkerryCompleteBackupMissing, eval_time: 23h, exp_alerts: []}
      - alertname: SkerryCompleteBackupMissing
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No backup contains file data"
              description: "The files would be lost with the cluster. Run 'skerry backup schedule --store NAME'."

  - interval: 5m
    input_series:
      - series: skerry_backup_last_complete_timestamp_seconds{instance="leader"}
        values: 60+0x438
    alert_rule_test:
      - {alertname: SkerryCompleteBackupTooOld, eval_time: 36h, exp_alerts: []}
      - alertname: SkerryCompleteBackupTooOld
        eval_time: 36h30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The last backup with file data is more than 36 hours old"
              description: "Run 'skerry health' to see what would be lost and what delays the next backup."

  - interval: 5m
    input_series:
      - series: skerry_store_failing_servers{store="cold"}
        values: 0+0x6 2+0x6
    alert_rule_test:
      - {alertname: SkerryStoreUnavailable, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryStoreUnavailable
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, store: cold}
            exp_annotations:
              summary: "Some servers cannot use store cold"
              description: "Run 'skerry health' for the cause."

  - interval: 5m
    input_series:
      - series: skerry_store_backlog_seconds{store="cold"}
        values: 0+300x96
    alert_rule_test:
      - {alertname: SkerryStoreUploadBehind, eval_time: 7h, exp_alerts: []}
      - alertname: SkerryStoreUploadBehind
        eval_time: 7h30m
        exp_alerts:
          - exp_labels: {severity: warning, store: cold}
            exp_annotations:
              summary: "Uploads to store cold have been over an hour behind for six hours"
              description: "Run 'skerry health', and check the workers and their bandwidth to the store."

  - interval: 5m
    input_series:
      - series: skerry_mirror_lag_seconds{namespace="data", link="paris"}
        values: 300+0x6 600+0x6
      - series: skerry_mirror_interval_seconds{namespace="data", link="paris"}
        values: 0+0x12
      - series: skerry_mirror_paused{namespace="data", link="paris"}
        values: 0+0x12
      - series: skerry_mirror_lag_seconds{namespace="data", link="hourly"}
        values: 7000+0x12
      - series: skerry_mirror_interval_seconds{namespace="data", link="hourly"}
        values: 3600+0x12
      - series: skerry_mirror_paused{namespace="data", link="hourly"}
        values: 0+0x12
      - series: skerry_mirror_lag_seconds{namespace="data", link="paused"}
        values: 9000+0x12
      - series: skerry_mirror_interval_seconds{namespace="data", link="paused"}
        values: 0+0x12
      - series: skerry_mirror_paused{namespace="data", link="paused"}
        values: 1+0x12
    alert_rule_test:
      - {alertname: SkerryMirrorLagging, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryMirrorLagging
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: "data", link: "paris"}
            exp_annotations:
              summary: "Mirror paris of data is 10m 0s behind"
              description: "Run 'skerry mirror status', and check the mirror service and its bandwidth."

  - interval: 5m
    input_series:
      - series: skerry_sync_jobs_overdue{instance="leader"}
        values: 0+0x18 2+0x18
      - series: skerry_sync_jobs_overdue{instance="follower"}
        values: NaN+0x36
    alert_rule_test:
      - {alertname: SkerrySyncJobsOverdue, eval_time: 1h30m, exp_alerts: []}
      - alertname: SkerrySyncJobsOverdue
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: info}
            exp_annotations:
              summary: "Overdue sync jobs: 2"
              description: "Run 'skerry sync status --all'. The usual cause is a device that is switched off."

  - interval: 5m
    input_series:
      - series: skerry_certificate_expiry_timestamp_seconds{certificate="server", machine="node1", instance="node1:9412"}
        values: 2593800+0x12
    alert_rule_test:
      - {alertname: SkerryServerCertificateExpiring, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryServerCertificateExpiring
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, certificate: "server", machine: "node1", instance: "node1:9412"}
            exp_annotations:
              summary: "The certificate of node1 (node1:9412) expires within 30 days"
              description: "Automatic renewal has failed. Check the server's log and that it can write its certificate."

  - interval: 5m
    input_series:
      - series: skerry_certificate_expiry_timestamp_seconds{certificate="ca"}
        values: 31537800+0x12
      - series: skerry_certificate_expiry_timestamp_seconds{certificate="server"}
        values: 8640000+0x12
    alert_rule_test:
      - {alertname: SkerryCaExpiring, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryCaExpiring
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The cluster's certificate authority expires within a year"
              description: "Run 'skerry key rotate --ca'."

  - interval: 5m
    input_series:
      - series: skerry_admin_certificate_expiry_timestamp_seconds{instance="restarted"}
        values: 1211400+0x6 0+0x6
      - series: skerry_admin_certificate_expiry_timestamp_seconds{instance="unused"}
        values: 0+0x12
    alert_rule_test:
      - {alertname: SkerryAdminCertificateExpiring, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryAdminCertificateExpiring
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Every administrator certificate in use expires within 14 days"
              description: "Renew an administrator's certificate, then run 'skerry health' with it."

  - interval: 5m
    input_series:
      - series: skerry_s3_ready{machine="node1"}
        values: 1+0x6 0+0x6
    alert_rule_test:
      - {alertname: SkerryS3GatewayNotReady, eval_time: 30m, exp_alerts: []}
      - alertname: SkerryS3GatewayNotReady
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, machine: node1}
            exp_annotations:
              summary: "The cluster does not accept the S3 gateway on node1"
              description: "Check its log. A gateway whose identity was revoked or has expired must join again."
