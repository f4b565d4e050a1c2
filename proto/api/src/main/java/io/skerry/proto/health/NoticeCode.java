package io.skerry.proto.health;

/// The kinds of [HealthNotice]: first the warnings, then the activities. The labels are stable:
/// never rename a constant.
public enum NoticeCode implements DiagnosticCode {
  SINGLE_METADATA_REPLICA("The metadata has one replica.", "Add two metadata servers."),
  SINGLE_DATA_REPLICA(
      "A namespace stores one replica of its data.",
      "Add storage nodes. Unless it has `auto-replicas`, then raise `replicas` or `sites` with"
          + " `skerry namespace set`."),
  SINGLE_REPLICA_WRITES(
      "A namespace acknowledges writes after one replica.", "Raise `min-replicas`."),
  SITE_LOSS_STOPS_QUORUM(
      "Losing one site would leave a metadata group without a majority of voters.",
      "Spread the voters over three sites, or keep a mirror."),
  SITE_LOSS_STOPS_WRITES(
      "Losing one site would leave fewer than `min-replicas` synchronous replicas.",
      "Change `sites` or `min-replicas`."),
  ASYNC_SITE_BEHIND(
      "An asynchronous site is more than five minutes behind.",
      "Check its storage nodes and the bandwidth of its link."),
  ASYNC_SITE_IN_QUORUM(
      "Commits wait for an asynchronous site, because the other sites have no majority of "
          + "voters.",
      "Make its metadata servers learners."),
  ASYNC_SITE_MAY_LEAD(
      "Commits wait for an asynchronous site whenever its voter is the leader.",
      "Set `leader-site` to a synchronous site."),
  NO_COMPLETE_BACKUP(
      "No backup with file data is outside the servers' own disks, so the files would be lost with"
          + " this machine or cluster.",
      "Add a store, then run `skerry backup schedule --store NAME`."),
  COMPLETE_BACKUP_OLD(
      "The last backup with file data is over 36 hours old, and older than two intervals of the "
          + "schedule.",
      "Run `skerry backup schedule --store NAME`, or fix the problems that stop the schedule."),
  PROVIDER_FAILING(
      "Calls to the identity provider fail. Its accounts work until their leases end.",
      "Restore the provider, or correct its settings with `skerry sso configure`."),
  PROVIDER_ACCOUNTS_UNCONFIRMED(
      "This site became the primary, and no identity provider confirms the imported"
          + " accounts. They are suspended when their leases end.",
      "Configure the same provider with `skerry sso configure`, and run `skerry sso"
          + " link --imported`."),
  MIRROR_ACCOUNTS_DIFFER(
      "In the last week, a mirror link imported an account under another name or ID,"
          + " or did not apply a change; or it omits a share or a credential.",
      "See `skerry mirror status`."),
  UPGRADE_NOT_FINALIZED(
      "The cluster keeps to the formats of an earlier release, so features and protections that"
          + " need the new ones are off.",
      "Upgrade all servers, then run `skerry upgrade --finalize`."),
  JOB_PAUSED("A background job is paused.", "Wait, or run `skerry job resume JOB`."),
  REPAIR_PROGRESS("Lost replicas are being replaced.", "None."),
  DRAIN_PROGRESS("A storage node's replicas are being copied to other nodes.", "None."),
  DISK_PROGRESS(
      "A storage node is draining a disk, filling a new one, or replacing the replicas that it has"
          + " lost.",
      "None."),
  RELOCATION_PROGRESS(
      "A namespace's data is being copied or deleted after a change of `replicas` or `sites`.",
      "None, unless the message says that it is waiting."),
  SITE_CONSTRAINT_MET(
      "The data of these namespaces is stored only at the sites of their constraints.", "None."),
  REBALANCING(
      "Placement groups are moving to even out disk usage or to span more sites and racks.",
      "None."),
  HANDOVER_AWAITS_WRITERS(
      "Members that are leaving placement groups wait up to one day for open files to be "
          + "committed.",
      "To finish sooner, close those files."),
  REPLICAS_POORLY_SPREAD(
      "Some placement groups span fewer sites or racks than possible.",
      "If this persists, free space in the other sites or racks."),
  SHARDS_POORLY_SPREAD(
      "Some stripes have more shards in one site or rack than necessary.",
      "If this persists, free space in the other sites or racks."),
  STRIPES_OBSOLETE(
      "Some stripes use an erasure scheme that no namespace selects any more.",
      "To remove them sooner, run `skerry namespace transcode`."),
  STRIPES_NEED_SITE(
      "Some stripes may not survive the loss of a site.", "Add sites or parity shards."),
  TRANSCODING(
      "A namespace's data is being rewritten in its current erasure scheme.",
      "Keep a worker up and 10% of the storage free."),
  COMPACTION_PENDING("Fragmented files are waiting to be compacted.", "Keep a worker up."),
  SITE_GUARANTEE("A namespace with `min-sites` would survive the loss of any one site.", "None."),
  ASYNC_SITE_BACKLOG("The backlog and recovery point of an asynchronous site.", "None."),
  NAMESPACE_NOT_MIRRORED(
      "This cluster mirrors namespaces to another one, but some have no link. A failover would"
          + " leave them unavailable.",
      "Link them with `skerry mirror token` and `create`, unless that is intended."),
  MIRROR_PROGRESS("The lag, backlog and recovery point of a mirror link.", "None."),
  SYNC_JOBS_OVERDUE(
      "Some sync jobs have not reported in time, usually because their devices are switched "
          + "off.",
      "See `skerry sync status --all`."),
  BACKUP_RETENTION(
      "Backups retain data that has been deleted.", "To free the space, release the backups."),
  STORE_UPLOAD(
      "Data is waiting to be copied to a store, for tiering or for a backup.", "Keep a worker up."),
  STORE_RECALL(
      "A namespace without tiering has data that is only in a store, and is copying it back.",
      "Keep enough storage free."),
  CA_ROTATION("The CA is being rotated, and both CAs are trusted.", "See `skerry key list`."),
  MAC_ROTATION(
      "The MAC secret is being rotated, and the previous one is still accepted.",
      "See `skerry key list`."),
  KEY_ROTATION("A namespace's file keys are being rewrapped with a new key.", "None."),
  REENCRYPTION(
      "A namespace's files are being rewritten under new file keys.",
      "See `skerry key reencrypt --status`."),
  NAMESPACE_ERASED(
      "A namespace's key was destroyed, so its files cannot be read.",
      "Delete the namespace to free its space."),
  NAMESPACE_PURGE("The contents of a deleted namespace are being removed.", "None."),
  SERVER_NEVER_STARTED(
      "A server was issued a certificate but has never sent a heartbeat.",
      "Start it, or run `skerry node revoke NAME`."),
  SHARE_CONVERSION(
      "A namespace's shares are being converted after an upgrade, and cannot be changed meanwhile.",
      "None."),
  QUOTA_SCAN(
      "The usage of a new directory quota is being computed and is approximate meanwhile.",
      "None."),
  SNAPSHOTS_SKIPPED(
      "Scheduled snapshots are skipped because a limit has been reached.",
      "Delete snapshots or raise the limit."),
  TRASH_EVICTION(
      "A namespace is low on quota, so writes will delete its oldest trash entries early.",
      "To keep them, raise the quota."),
  TRASH_PURGE("Expired trash entries are being deleted.", "None."),
  TRASH_RETAINED("Some namespaces have trash entries that have not expired.", "None."),
  UNKNOWN(
      "A newer server reported a notice that this client does not know.", "Upgrade the client.");

  private final String meaning;
  private final String remedy;

  NoticeCode(String meaning, String remedy) {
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
