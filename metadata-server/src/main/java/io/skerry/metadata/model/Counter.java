package io.skerry.metadata.model;

/// The last id given out of one kind in one scope.
///
/// @param scope the namespace for inodes and file keys; 0 otherwise
public record Counter(Kind kind, int scope, long last) implements Row {
  /// What is counted. Numbers are stored.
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
    /// Inodes that exist in a namespace, for `df`.
    INODES_LIVE(11),
    /// Bytes that the extents of a namespace have together.
    BYTES_LIVE(12),
    /// Locks granted in the group: the last fence.
    FENCE(13),
    /// Sealed bytes that the group keeps itself.
    INLINE_BYTES(14),
    /// Events that the feed of a namespace has had: the number of the last one.
    FEED(15),
    /// Events that are gone from the front of it: the number of the last one.
    FEED_TRIMMED(16),
    /// Backups: the id of the last one.
    BACKUP(17),
    /// Bytes of chunks that only backups refer to.
    HELD_BYTES(18),
    /// Things that have come into the trash of a namespace: the number of the last one.
    TRASH(19),
    /// Of them all up to this number have left it.
    TRASH_GONE(20),
    /// Bytes that the largest change wanted to add which a quota has refused while the trash of the
    /// namespace held something.
    ROOM_WANTED(21),
    /// The same of inodes.
    INODES_WANTED(28),
    /// File keys of a namespace that are wrapped anew after a rotation: those up to this number.
    KEYS_REWRAPPED(24),
    /// The oldest version of the namespace's key that may wrap one which can still be opened.
    KEYS_UNDER(25),
    /// Directories with a quota in the group.
    DIRECTORY_QUOTAS(26),
    /// Bytes of a namespace's chunks that lie in fragments.
    CODED_BYTES(29),
    /// The directory of a namespace whose first quota is being counted: its inode.
    RECOUNTED(30),
    /// While a namespace is recoded: bytes of its chunks that were left at the last count.
    RECODING(31);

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
      throw new IllegalArgumentException("counter " + number);
    }
  }

  public static RowKey<Counter> key(Kind kind, int scope) {
    return new RowKey<>(Table.COUNTER, new KeyBytes().int32(kind.number).int32(scope).done());
  }

  /// Those of one kind, by scope.
  public static RowRange<Counter> of(Kind kind) {
    return RowRange.all(Table.COUNTER, new KeyBytes().int32(kind.number).done());
  }

  @Override
  public RowKey<Counter> key() {
    return key(kind, scope);
  }
}
