package io.skerry.metadata.model;

/// A persistent counter: the last ID issued, a usage total or a progress marker.
///
/// @param scope the namespace ID for per-namespace counters; otherwise 0
public record Counter(Kind kind, int scope, long value) implements Row {
  /// Each data group numbers its sessions in a range of this size.
  public static final long SESSION_ID_RANGE = 10_000_000_000_000L;

  /// The counter types. The numbers are persisted.
  public enum Kind {
    INODE(1),
    FILE_KEY(2),
    CHUNK(3),
    SESSION(4),
    DETACHED(5),
    NAMESPACE(6),
    NODE(7),
    PLACEMENT_GROUP(8),
    UID(9),
    GID(10),
    /// Present if an administrator chose the uid that is the scope. The value is the chosen number,
    /// which differs if a mirror link imported the user under another.
    CHOSEN_UID(150),
    /// Like [#CHOSEN_UID], for a gid.
    CHOSEN_GID(151),
    /// The former uid of the user whose uid is the scope, until the files have the new one.
    FORMER_UID(152),
    /// A namespace's last generation when files were last given to another uid, history included.
    REASSIGNED(153),
    /// Number of inodes in a namespace, for `df`.
    INODES_LIVE(11),
    /// Total length of a namespace's extents.
    BYTES_LIVE(12),
    /// The last fencing token issued by the metadata group.
    FENCE(13),
    /// Encrypted bytes stored inline in the metadata group.
    INLINE_BYTES(14),
    /// Sequence number of the last event in a namespace's change feed.
    FEED(15),
    /// Sequence number of the last event trimmed from that feed.
    FEED_TRIMMED(16),
    /// ID of the last backup.
    BACKUP(17),
    /// Bytes of chunks referenced only by backups.
    RETAINED_BYTES(18),
    /// Sequence number of a namespace's last trash entry.
    TRASH(19),
    /// All trash entries up to this sequence number have been removed.
    TRASH_TRIMMED(20),
    /// Sequence number of the detached inode at which a namespace's unfinished trash eviction
    /// continues; 0 if there is none.
    TRASH_EVICTION(21),
    /// 1 while storage nodes may still be freeing the space of evicted history.
    RECLAIMING_SPACE(28),
    /// For the user whose uid is the scope: 1 while a write waits for the user's own history to be
    /// evicted, and 2 once none is left.
    SPACE_REQUEST(180),
    /// Bytes of a namespace's file versions that count toward its quota.
    VERSION_BYTES(181),
    /// ID up to which a namespace's file keys have been rewrapped after a rotation.
    KEYS_REWRAPPED(24),
    /// The oldest version of the namespace key that may still wrap a usable file key.
    OLDEST_KEY_VERSION(25),
    /// Number of directory quotas in the metadata group.
    DIRECTORY_QUOTAS(26),
    /// Bytes of a namespace's erasure-coded chunks.
    ERASURE_CODED_BYTES(29),
    /// Inode ID of the directory that a namespace's running quota scan covers.
    QUOTA_SCAN_DIRECTORY(30),
    /// Bytes left to transcode at the last count. Present only during a transcode.
    TRANSCODE_REMAINING(31),
    /// The last generation given to a restore point of a namespace.
    GENERATION(32),
    /// The last view given to a snapshot of a namespace.
    SNAPSHOT_VIEW(33),
    /// Generation of a namespace's newest snapshot; 0 if it has none.
    NEWEST_SNAPSHOT(34),
    /// Number of snapshots of a namespace.
    SNAPSHOTS(35),
    /// Number of file versions in a namespace.
    FILE_VERSIONS(36),
    /// Number of a namespace's deleted restore points that are not reclaimed yet.
    DELETED_RESTORE_POINTS(37),
    /// Number of history rows of a namespace.
    HISTORY_ROWS(38),
    /// Total length of a namespace's chunks that only history rows reference.
    HISTORY_BYTES(39),
    /// ID of the current `FeedTimeline` of a namespace.
    FEED_TIMELINE(40),
    /// When the previous CA is to be retired, in epoch milliseconds. Present during a rotation.
    CA_RETIREMENT(41),
    /// Seconds between scheduled backups; 0 if there is no schedule.
    BACKUP_INTERVAL(57),
    /// Number of scheduled backups to keep.
    BACKUP_KEEP(58),
    /// When the last completed backup was started, in epoch milliseconds.
    LAST_BACKUP(59),
    /// ID of the last external store.
    STORE(60),
    /// Increases whenever chunks of a namespace are evicted, recalled, or moved between packs or
    /// placement groups.
    RELOCATIONS(61),
    /// ID of the external store that scheduled backups go to; 0 if they contain only metadata.
    BACKUP_STORE(62),
    /// The last sequence number of an `ObjectVersion`. It is 0 unless the namespace has had a
    /// versioned directory.
    OBJECT_VERSION(70),
    /// Number of a namespace's last multipart upload.
    MULTIPART_UPLOAD(71),
    /// ID of the metadata group's current `Timeline`.
    TIMELINE(85),
    /// When that timeline started, in epoch milliseconds.
    TIMELINE_STARTED(86),
    /// The value above which that timeline issues IDs. It grows with the time between timelines.
    ID_CLOCK(87),
    /// The highest inode number, in any namespace, that earlier timelines issued.
    INHERITED_INODES(88),
    /// The time of the latest rollback that packs in an external store prove, in epoch
    /// milliseconds.
    STORE_ROLLBACK(89),
    /// Per namespace; not 0 once its share links are bound to their inodes.
    LINKS_BOUND(170),
    /// A hash of the shares of format level 1 that a namespace is converting.
    CONVERSION_INPUT(171),
    /// The pass of that conversion in the upper 16 bits, and the last inode ID in the others.
    CONVERSION_POSITION(172),
    /// The time of its last step, in epoch nanoseconds. Remains afterwards.
    SHARES_CONVERTED(173),
    /// The time of the first step of a namespace's first conversion. Remains afterwards.
    CONVERSION_STARTED(174);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      for (Kind kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown counter kind " + number);
    }
  }

  public static RowKey<Counter> key(Kind kind, int scope) {
    return new KeyBytes().int32(kind.number).int32(scope).key(Table.COUNTER);
  }

  /// Returns the range of counters of one kind, ordered by scope.
  public static RowRange<Counter> of(Kind kind) {
    return new KeyBytes().int32(kind.number).range(Table.COUNTER);
  }

  @Override
  public RowKey<Counter> key() {
    return key(kind, scope);
  }
}
