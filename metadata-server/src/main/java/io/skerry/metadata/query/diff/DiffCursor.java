package io.skerry.metadata.query.diff;

import io.skerry.proto.types.Name;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The position of a diff. It may contain names that the caller must not see.
///
/// @param generation where the current inode is indexed; 0 if it is newer than the older snapshot
/// @param inode the current changed inode
/// @param from the last entry compared in the first state
/// @param to the last entry compared in the second state
public record DiffCursor(
    Range range, long generation, long inode, Phase phase, Link from, Link to) {
  /// The length of an encoded cursor.
  public static final int BYTES = 7 * Long.BYTES + 3 * Integer.BYTES + 2 * Name.MAX_BYTES;

  /// The states that are compared.
  ///
  /// @param older generation of the older snapshot
  /// @param newer generation of the newer snapshot; 0 for the live tree
  /// @param lastInode the highest inode number in the newer state when the diff started
  record Range(long older, long newer, long lastInode) {
    boolean hasSameSnapshots(Range other) {
      return older == other.older && newer == other.newer;
    }
  }

  /// What remains to be compared for the current inode.
  enum Phase {
    LINKS,
    DELETED_TREE,
    CREATED_TREE,
    DONE
  }

  /// A name in a directory. As a position, an empty name precedes all others.
  record Link(long directory, String name) {
    /// The position before an inode's primary link.
    static final Link START = new Link(0, "");

    /// The position between the primary link and the others.
    static final Link AFTER_PRIMARY = new Link(-1, "");

    private void write(ByteBuffer bytes) {
      byte[] text = name.getBytes(StandardCharsets.UTF_8);
      bytes.putLong(directory).putInt(text.length).put(text);
    }

    private static Link read(ByteBuffer bytes) {
      long directory = bytes.getLong();
      byte[] text = new byte[bytes.getInt()];
      bytes.get(text);
      return new Link(directory, new String(text, StandardCharsets.UTF_8));
    }
  }

  DiffCursor at(long newGeneration, long newInode, Phase newPhase) {
    return new DiffCursor(range, newGeneration, newInode, newPhase, Link.START, Link.START);
  }

  DiffCursor with(Phase newPhase, Link newFrom, Link newTo) {
    return new DiffCursor(range, generation, inode, newPhase, newFrom, newTo);
  }

  DiffCursor done() {
    return at(generation, inode, Phase.DONE);
  }

  /// Returns an encoding whose length does not depend on the names.
  public byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(range.older).putLong(range.newer).putLong(range.lastInode);
    bytes.putLong(generation).putLong(inode).putInt(List.of(Phase.values()).indexOf(phase));
    from.write(bytes);
    to.write(bytes);
    return bytes.array();
  }

  /// @param encoded a result of [#encode]
  public static DiffCursor decode(byte[] encoded) {
    ByteBuffer bytes = ByteBuffer.wrap(encoded);
    return new DiffCursor(
        new Range(bytes.getLong(), bytes.getLong(), bytes.getLong()),
        bytes.getLong(),
        bytes.getLong(),
        Phase.values()[bytes.getInt()],
        Link.read(bytes),
        Link.read(bytes));
  }
}
