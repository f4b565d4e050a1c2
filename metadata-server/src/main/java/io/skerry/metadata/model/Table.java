package io.skerry.metadata.model;

import java.util.List;

/// The metadata tables. The numbers are persisted and never reused. See docs/internals/formats.md
/// for the key layouts.
public enum Table {
  INODE(1),
  DENTRY(2),
  EXTENT(3),
  CHUNK(4),
  ALLOCATION(5),
  MISSING_REPLICA(6),
  GARBAGE(7),
  FILE_KEY(8),
  SESSION(9),
  OUTCOME(10),
  DETACHED(11),
  COUNTER(12),
  CLUSTER(13),
  NAMESPACE(14),
  NODE(15),
  PLACEMENT_GROUP(16),
  USER(17),
  USER_GROUP(18),
  TOKEN(19),
  SECRET(20),
  MAP_VERSION(21),
  EXTENDED_ATTRIBUTE(22),
  ACL(23),
  SWEEP(24),
  PEER(25),
  INCONSISTENCY(26),
  LOCK(27),
  LOCK_FENCE(28),
  INLINE_BYTES(30),
  CREDENTIAL(31),
  REVOKED_CREDENTIAL(32),
  LINK_NAME(33),
  FEED(34),
  BACKUP(35),
  BACKUP_PINS(36),
  RETAINED_CHUNK(37),
  TRASH(38),
  COMPACTION_CANDIDATE(39),
  RETIRED_KEY(41),
  MASTER_KEY(42),
  DIRECTORY_QUOTA(43),
  JOB_PAUSE(44),
  METADATA_GROUP(45),
  QUOTA_SCAN(46),
  SNAPSHOT(47),
  FILE_VERSION(48),
  RESTORE_POINT_INDEX(49),
  HISTORY(50),
  HISTORY_INDEX(51),
  TOMBSTONE(52),
  DELETED_RESTORE_POINT(53),
  SUCCESSOR(54),
  DELETED_DIRECTORY(58),
  DELETED_DENTRY(59),
  STAGED(60),
  SYNC_JOB(61),
  MIRROR(62),
  FEED_TIMELINE(63),
  ISSUED_CREDENTIAL(64),
  MAC_ROTATION(66),
  REENCRYPTION(67),
  PENDING_REENCRYPTION(68),
  DELETED_NAMESPACE(72),
  DELETED_ACCOUNT(73),
  PLACED_CHUNK(79),
  PLACEMENT_GROUP_TOTAL(80),
  PENDING_DELETION(81),
  MEMBER_BACKLOG(82),
  ERASURE_INDEX(83),
  WRITE_DELEGATIONS(89),
  USED_INODES(90),
  EXTERNAL_STORE(91),
  PACK(92),
  TIER_INDEX(93),
  TIER_TOTAL(94),
  PACKED_CHUNK(95),
  PACK_USAGE(96),
  MULTIPART_UPLOAD(100),
  UPLOAD_PART(101),
  DELETE_MARKER(102),
  LINKED_ACCOUNT(108),
  ACCESS_EXCHANGE(109),
  PROVIDER_ACCOUNT(103),
  REVOCATION_HISTORY(110),
  IMPORTED_PROVIDER_ACCOUNT(118),
  ACTIVITY(104),
  IDENTITY_PROVIDER(105),
  MIRROR_PARTNER(106),
  HANDOVERS(107),
  SITE_NAME(117),
  TIMELINE(115),
  RECENT_REVOCATIONS(116),
  RELOCATION(112),
  ROLLBACK(119),
  PARTNER_TOKEN(120),
  MENTIONED_ID(150),
  MENTION_SCAN(151),
  BUCKET_NAME(152),
  RESERVED_BYTES(130),
  WITHDRAWAL(160),
  WITHDRAWAL_INDEX(161),
  WITHDRAWAL_MARK(162),
  SHARE_INDEX(170);

  private static final List<Table> ALL = List.of(values());

  private final int number;

  Table(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /// Returns whether restore points preserve this table's rows. The keys of such tables start with
  /// a namespace and an inode.
  public boolean hasHistory() {
    return this == INODE
        || this == DENTRY
        || this == EXTENT
        || this == EXTENDED_ATTRIBUTE
        || this == LINK_NAME;
  }

  /// Returns whether this table holds `DerivedRow`s.
  public boolean isDerived() {
    return this == PLACED_CHUNK
        || this == PLACEMENT_GROUP_TOTAL
        || this == PENDING_DELETION
        || this == MEMBER_BACKLOG
        || this == ERASURE_INDEX
        || this == TIER_INDEX
        || this == TIER_TOTAL
        || this == PACKED_CHUNK
        || this == PACK_USAGE
        || this == SHARE_INDEX;
  }

  /// Returns the table with this number.
  ///
  /// @throws IllegalArgumentException if there is none
  public static Table ofNumber(int number) {
    for (Table table : ALL) {
      if (table.number == number) {
        return table;
      }
    }
    throw new IllegalArgumentException("unknown table " + number);
  }
}
