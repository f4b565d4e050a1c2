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
          description: "Run 'skerry health' to identify the disk. Replace it and restart the node."
