package io.skerry.proto.health;

/// The kinds of [HealthProblem]. The labels are stable: never rename a constant.
public enum ProblemCode implements DiagnosticCode {
  CLUSTER_UNREACHABLE(
      "No metadata server responded to this client.",
      "Check from another host. On a very slow network, run `skerry health --timeout 30`."),
  QUORUM_LOST(
      "A majority of a metadata group's voters is down or disconnected, so its namespaces are"
          + " unavailable.",
      "Start the missing servers or repair the network. `skerry health` lists the other ways "
          + "to recover."),
  NO_LEADER(
      "A metadata group has no leader. Its namespaces are unavailable, and drains and backups"
          + " cannot complete.",
      "Start the metadata servers that are down."),
  METADATA_SERVER_DOWN(
      "A metadata server's heartbeats are overdue.",
      "Start it. If it is permanently lost, run `skerry node remove NAME --lost`."),
  METADATA_SERVER_SILENT(
      "A metadata server has stopped, or has not yet reported to a new leader.",
      "Start it if the problem lasts longer than a few seconds."),
  METADATA_SERVER_JOINING(
      "A metadata server is not yet a voter or learner in every group that it is assigned to.",
      "Wait until it has caught up."),
  METADATA_SERVER_LEAVING(
      "A metadata server is being removed from its groups.",
      "Make sure that a quorum of the remaining voters is up."),
  METADATA_LINK_DOWN(
      "One metadata server cannot reach another.",
      "Check the routes, firewalls and MTU between them."),
  TOO_FEW_VOTERS(
      "Fewer than three voters are left, so one failure stops the cluster.",
      "Promote a learner or add a metadata server."),
  EVEN_VOTER_COUNT(
      "The number of voters is even, which tolerates no more failures than one voter fewer.",
      "Add, promote, demote or remove one metadata server."),
  METADATA_DISK_FULL(
      "Only reserved space is left on a metadata server's disk. If this is true of all, only "
          + "deletions are accepted.",
      "Free space on the disk or enlarge it."),
  METADATA_ROLLED_BACK(
      "A server, node or client has proved that metadata servers were started from older copies of"
          + " their disks. Garbage collection is paused.",
      "[Check what was lost](../operations/backup.md#restore-a-virtual-machine), then run"
          + " `skerry rollback acknowledge`."),
  REVOCATION_LOST(
      "A restore or a rollback has undone the rotation or erasure of a key.",
      "Run the command in the message."),
  ACCOUNTS_UNREVIEWED(
      "A restore or a rollback may have brought back access that was withdrawn. Only administrators"
          + " are admitted.",
      "[Review the accounts](../operations/backup.md#review-the-accounts) with `skerry user"
          + " review`."),
  METADATA_DIVERGED(
      "After a rollback, a metadata server has another history than the others and is excluded.",
      "Stop it, move the directories of its groups aside and restart it."),
  METADATA_CORRUPT(
      "A metadata server found corrupt data in its replica of a group.",
      "With all other servers up, stop it, move that group's directory aside and restart it. "
          + "Check the disk."),
  MASTER_KEY_UNUSABLE(
      "A metadata server cannot read its master key or reach the key service. It runs on "
          + "cached keys.",
      "Restore access to the key before restarting the server."),
  MASTER_KEY_MISSING(
      "A metadata server lacks the current master key and cannot be restarted.",
      "Copy the master key file from another metadata server."),
  CA_RETIREMENT_BLOCKED(
      "The previous CA is still trusted after the overlap, because retiring it would lock out"
          + " a server or all administrators.",
      "Start the servers and run any command as an administrator, or run `skerry key retire "
          + "--ca --force`."),
  CERTIFICATE_EXPIRING(
      "A server's certificate expires within 30 days and has not been renewed.",
      "Check its log, and that it can write the certificate file."),
  CLOCK_SKEW(
      "A server's clock differs from that of most metadata servers.",
      "Synchronize the host's clock."),
  DUPLICATE_IDENTITY(
      "Two processes send heartbeats under one name, as after cloning a machine.",
      "Stop the clone. A new machine must join under its own name."),
  WORKER_DOWN(
      "A worker's heartbeats are overdue. No requests are blocked.",
      "Start it, or remove it with `skerry node remove`."),
  STORAGE_NODE_DOWN(
      "A storage node is down. Its data is re-replicated after `nodeOutTimeout`, unless it is"
          + " in maintenance.",
      "Start it or repair its network connection. If it is lost, [replace "
          + "it](../operations/scaling.md)."),
  STORAGE_NODE_UNREACHABLE(
      "A storage node sends heartbeats, but other servers cannot connect to it.",
      "Open its port in the firewall, or correct `advertise` and `listen`. Do not drain other"
          + " nodes meanwhile."),
  STORAGE_NODE_DRAINING(
      "A storage node is being drained and still holds data that is needed.",
      "Wait, unless the problem names an action such as adding a node."),
  STORAGE_NODE_LOW_ON_SPACE(
      "Less than 5% of a storage node's capacity is free.", "Delete files or add storage nodes."),
  STORAGE_NODE_FULL(
      "Only reserved space is left on a storage node, so new chunks go to other nodes.",
      "Delete files, free space on its disk or add storage nodes."),
  DISK_FAILED(
      "A storage node has taken a disk out of service and refetches its replicas.",
      "Replace the disk or remove it from `dataDir`, then save `storage.yaml`."),
  DISK_DRAINING(
      "A disk was removed from a storage node's `dataDir` and still holds chunks.",
      "Keep it mounted until it is empty. To cancel, add it to `dataDir` again."),
  STORAGE_CONFIGURATION_ERROR(
      "A running storage node's configuration file is invalid, or the node cannot record a drain"
          + " next to it.",
      "Correct this before the node restarts."),
  CHUNK_INDEX_CORRUPT(
      "A storage node's chunk index is corrupt, so its chunks are no longer verified.",
      "Drain the node, empty that directory and resume the node. Check the disk."),
  REPLICAS_INCONSISTENT(
      "A storage node's chunks differ from the metadata. The differences are being repaired.",
      "If repair does not converge, restart the node, and then drain it."),
  REPLICAS_UNVERIFIED(
      "A storage node's chunks could not be compared with the metadata, so a loss would go "
          + "undetected.",
      "Check that `gc` and `repair` are not paused, and restart clients with long-running "
          + "writes."),
  REPLICAS_REJECTED(
      "A storage node sent chunks that do not match their committed digests.",
      "If this persists, check the nodes for tampering and run `skerry fsck --data`."),
  FOREIGN_CHUNKS(
      "A storage node retains unreferenced chunks from before a restore.",
      "Finalize the restore. If it is finalized, drain the node and rejoin it with an empty "
          + "directory."),
  REPLICAS_MISSING(
      "Some chunks have fewer replicas than required. The assigned nodes fetch them.",
      "Start the storage nodes that are down."),
  NO_GOOD_REPLICA(
      "Some chunks are lost or corrupt on every member. Data may be lost.",
      "Start the storage nodes that are down, or restore the files that `skerry fsck --data` "
          + "lists."),
  PLACEMENT_AT_RISK(
      "At most one complete replica of some placement groups is available.",
      "Start the storage nodes that are down."),
  PLACEMENT_BACKFILLING("New members of some placement groups are fetching their chunks.", "Wait."),
  PLACEMENT_UNDERSIZED(
      "Some placement groups lost a member, and no node can replace it.",
      "Add a storage node or free space on the others."),
  PLACEMENT_MISPLACED(
      "The replicas of some placement groups are not yet at the required sites.",
      "If this persists, free space at those sites, and start or remove nodes that are down."),
  STRIPES_AT_RISK(
      "Some erasure-coded data cannot tolerate the loss of another shard.",
      "Start the storage nodes that are down."),
  SITE_CONSTRAINT_UNMET(
      "A site has fewer storage nodes up than a namespace requires there.",
      "Start or add storage nodes at that site."),
  SITE_CONSTRAINT_PENDING(
      "A namespace's site constraint has changed, and data may still be stored at other sites.",
      "Wait, unless the problem names an operator action."),
  SITE_GUARANTEE_REDUCED(
      "A namespace with `min-sites` would lose data or stop if another site were lost now.",
      "Start or replace the servers that are down, and wait for the repair."),
  NO_PLACEMENT_GROUP(
      "Too few storage nodes are up to place a namespace's replicas, so it cannot be written.",
      "Start or add storage nodes."),
  ERASURE_CODING_NEEDS_NODES(
      "There are fewer storage nodes than shards. The namespace's data stays replicated.",
      "Add storage nodes, or disable erasure coding."),
  ERASURE_CODING_NEEDS_WORKER(
      "Erasure coding is enabled, but no worker is up. Data stays replicated.", "Start a worker."),
  COMPACTION_NEEDS_WORKER(
      "Some files are heavily fragmented, and no worker is up to compact them.", "Start a worker."),
  SAFETY_JOB_PAUSED(
      "`repair` or `anti-entropy` is paused, so lost replicas are not restored or not "
          + "detected.",
      "Run `skerry job resume JOB` as soon as possible."),
  SCHEDULED_BACKUP_FAILING(
      "A scheduled backup failed or is making no progress.",
      "Check that the store, or `backupDir`, is available and has free space, and that every "
          + "group has a quorum."),
  BACKUPS_RETAIN_SPACE(
      "Backups retain deleted data while storage nodes are low on space.",
      "Release unneeded backups with `skerry backup release`."),
  RESTORE_NOT_FINALIZED(
      "The cluster was restored from a backup and retains the chunks that were written after "
          + "it.",
      "Verify your files, then run `skerry backup finalize-restore`."),
  STORE_UNAVAILABLE(
      "Some servers cannot use a store. Uploads wait, and data that is only in the store may be "
          + "unreadable.",
      "Fix the cause that the problem names. `skerry store show NAME` lists it for each server."),
  STORE_TAKEN_OVER(
      "A cluster restored from a backup of this one owns the store, so this one only reads there.",
      "Stop this cluster if the other replaces it. Otherwise use another store."),
  STORE_NEEDS_WORKER(
      "Data is waiting to be copied to a store, and no worker is up.", "Start a worker."),
  STORE_DATA_DAMAGED(
      "The only copy of some data is missing or corrupt in its store.",
      "Restore the objects in the store, or replace the files that `skerry fsck --data` lists."),
  MASS_REWRITE(
      "One credential has replaced at least 20 files with data that looks encrypted, as ransomware"
          + " does.",
      "[Revoke the credential](../operations/monitoring.md#mass-rewrites), and run the `skerry"
          + " undo` command in the message."),
  MIRROR_FAILOVER_UNFINISHED(
      "A failover was interrupted, and the namespace is read-only.",
      "Run `skerry mirror failover` again."),
  MIRROR_FROZEN(
      "A mirror link has made the namespace read-only.",
      "`skerry mirror status` shows the reason and the next step."),
  MIRROR_SERVICE_SILENT(
      "A link's mirror service has stopped reporting, so nothing is mirrored.",
      "Start the service with `skerry mirror run`."),
  MIRROR_ERROR(
      "A link's mirror service reports an error and retries.",
      "`skerry mirror status` shows the error."),
  MIRROR_BEHIND(
      "A link's lag exceeds two intervals by more than five minutes.",
      "Check the backlog in `skerry mirror status` and the bandwidth between the clusters."),
  MIRROR_DIVERGENT(
      "Some paths differ between the two sides of a link.",
      "`skerry mirror status` shows the details."),
  UNKNOWN(
      "A newer server reported a problem that this client does not know.",
      "Follow the problem's own advice, and upgrade the client.");

  private final String meaning;
  private final String remedy;

  ProblemCode(String meaning, String remedy) {
    this.meaning = meaning;
    this.remedy = remedy;
  }

  @Override
  public String meaning() {
    return meaning;
  }

  @Override
  public String remedy() {
    return remedy;
  }

  @Override
  public String toString() {
    return label();
  }
}
