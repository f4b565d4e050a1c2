# Alerts for Prometheus (rule_files). They expect the scrape configuration of deploy/README.md:
# job "skerry", every status port of every machine, each with the label "machine", all in one Prometheus.
groups:
  - name: skerry
    rules:
      - alert: SkerryFailed
        expr: max(skerry_health_status) == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Some files cannot be read or written"
          description: "skerry health says which, and what to do."

      - alert: SkerryGroupWithoutLeader
        expr: max by (group) (skerry_group_leading) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Metadata group {{ $labels.group }} has no leader"
          description: "Its namespaces can be neither read nor changed. Start the metadata servers that are down: skerry node list."

      - alert: SkerryServerDown
        expr: up{job="skerry"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) does not answer"
          description: "The others go on. skerry health says what is missing."

      - alert: SkerryDegraded
        expr: max(skerry_health_status) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Something has been missing for an hour"
          description: "skerry health names them, what the cluster does about each, and what you should do."

      - alert: SkerryCopiesMissing
        expr: max(skerry_health_debts) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Copies have been missing for six hours"
          description: "skerry health says which storage node should make them."

      - alert: SkerryNoRoom
        expr: skerry_storage_disk_free_bytes / skerry_storage_disk_capacity_bytes < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) has less than a tenth of its room left"
          description: "Add a storage node, or delete something: skerry node list."

      - alert: SkerryDamage
        expr: increase(skerry_storage_scrub_damaged_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.machine }} ({{ $labels.instance }}) has lost something"
          description: "Good copies take its place by themselves. Where it happens again, replace the disk."

      - alert: SkerryDiskLost
        expr: skerry_storage_disks_lost > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} ({{ $labels.instance }}) has left out one of its disks"
          description: "skerry health says which and why. Replace it, and start the node again."
