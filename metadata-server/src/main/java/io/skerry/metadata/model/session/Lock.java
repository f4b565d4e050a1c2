package io.skerry.metadata.model.session;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;

/// An advisory lock on a byte range of a file. An owner's locks on a file never overlap, and
/// adjacent ones are merged unless one is shared and the other exclusive.
///
/// @param fence increases with every lock that the metadata group grants
/// @param fencingToken number of the session's {@link LockFence} on the file
/// @param process process ID reported by the client; 0 if unknown
public record Lock(
    int namespace,
    InodeId inode,
    Owner owner,
    Range range,
    boolean exclusive,
    long fence,
    long fencingToken,
    int process)
    implements Row {

  /// Locks of different kinds never conflict. The numbers are persisted.
  public enum Kind {
    /// A byte-range lock, as in fcntl(2).
    RANGE(1),
    /// A whole-file lock, as in flock(2).
    FILE(2),
    /// A byte-range lock with which a mount guards shared memory (ADR 0058).
    SHARED_MEMORY(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Kind ofNumber(int number) {
      return EnumNumbers.find(values(), Kind::number, number, "lock kind");
    }
  }

  /// The holder of a lock.
  ///
  /// @param number chosen by the client; unique within the session and kind
  public record Owner(long session, Kind kind, long number) {}

  /// An inclusive byte range.
  public record Range(long start, long end) {
    /// The whole file, regardless of its size.
    public static final Range ALL = new Range(0, Long.MAX_VALUE);

    public Range {
      if (start < 0 || end < start) {
        throw new IllegalArgumentException("invalid byte range: " + start + " to " + end);
      }
    }

    public boolean overlaps(Range other) {
      return start <= other.end && other.start <= end;
    }

    /// Returns whether the ranges overlap or are adjacent.
    public boolean touches(Range other) {
      return (other.end == Long.MAX_VALUE || start <= other.end + 1)
          && (end == Long.MAX_VALUE || other.start <= end + 1);
    }

    /// Returns the smallest range that covers both.
    public Range span(Range other) {
      return new Range(Math.min(start, other.start), Math.max(end, other.end));
    }
  }

  public static RowKey<Lock> key(int namespace, InodeId inode, Owner owner, long start) {
    return new KeyBytes()
        .inode(namespace, inode)
        .int64(owner.session)
        .int32(owner.kind.number)
        .int64(owner.number)
        .int64(start)
        .key(Table.LOCK);
  }

  /// Returns the range of all locks on a file.
  public static RowRange<Lock> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.LOCK);
  }

  /// Returns the range of one session's locks on a file.
  public static RowRange<Lock> of(int namespace, InodeId inode, long session) {
    return new KeyBytes().inode(namespace, inode).int64(session).range(Table.LOCK);
  }

  /// Returns whether this lock blocks the given request on the same file.
  public boolean conflictsWith(Owner other, Range requested, boolean exclusively) {
    return owner.kind == other.kind
        && !owner.equals(other)
        && (exclusive || exclusively)
        && range.overlaps(requested);
  }

  public Lock withRange(Range other) {
    return new Lock(namespace, inode, owner, other, exclusive, fence, fencingToken, process);
  }

  @Override
  public RowKey<Lock> key() {
    return key(namespace, inode, owner, range.start);
  }
}
