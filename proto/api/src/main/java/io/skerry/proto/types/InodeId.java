package io.skerry.proto.types;

/// Identifies an inode within a namespace. The value must be positive.
///
/// The low 42 bits are the inode number. The 20 bits above are a view, which selects the live file
/// system, a snapshot or a file version (ADR 0034). Rows of files hold only live IDs.
public record InodeId(long value) implements Comparable<InodeId> {
  /// The root directory of every namespace.
  public static final InodeId ROOT = new InodeId(1);

  public static final int LIVE_VIEW = 0;

  /// Snapshots have the views from 1 to this one.
  public static final int MAX_SNAPSHOT_VIEW = (1 << 20) - 3;

  /// The view of the virtual `.snapshots` directory.
  public static final int SNAPSHOT_DIRECTORY_VIEW = MAX_SNAPSHOT_VIEW + 1;

  /// The view of file versions, in which the number is the generation of the version.
  public static final int FILE_VERSION_VIEW = MAX_SNAPSHOT_VIEW + 2;

  private static final int NUMBER_BITS = 42;

  public static final long MAX_NUMBER = (1L << NUMBER_BITS) - 1;

  public InodeId {
    if (value < 1) {
      throw new IllegalArgumentException("inode id " + value + " is not positive");
    }
  }

  public int view() {
    return (int) (value >>> NUMBER_BITS);
  }

  /// Returns the inode number without the view.
  public long number() {
    return value & MAX_NUMBER;
  }

  public boolean isLive() {
    return value <= MAX_NUMBER;
  }

  /// Returns the ID with the same number in another view.
  ///
  /// @throws IllegalArgumentException if both the number and the view are 0
  public InodeId inView(int view) {
    return new InodeId(((long) view << NUMBER_BITS) | number());
  }

  @Override
  public int compareTo(InodeId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
