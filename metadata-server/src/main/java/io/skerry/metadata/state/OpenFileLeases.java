package io.skerry.metadata.state;

import io.skerry.proto.types.InodeId;

/// The leader's in-memory record of open files. Consulted only during command execution, which
/// happens only on the leader.
public interface OpenFileLeases {
  /// Reports no open files.
  OpenFileLeases NONE =
      new OpenFileLeases() {
        @Override
        public long ttlMillis() {
          return 60_000;
        }

        @Override
        public boolean isLeased(int namespace, InodeId inode) {
          return false;
        }

        @Override
        public void recordOpen(int namespace, InodeId inode, long session) {}
      };

  /// Returns how long a lease lasts without renewal. This is also the minimum time for which
  /// unreferenced data is retained before leases are checked.
  long ttlMillis();

  /// Returns whether a client may still be using the file, even if it is unlinked.
  boolean isLeased(int namespace, InodeId inode);

  /// Records that a session opened the file for writing.
  void recordOpen(int namespace, InodeId inode, long session);

  /// Records that a session created and opened the file. Any earlier lease on this inode ID came
  /// from a command that was never committed.
  default void recordCreate(int namespace, InodeId inode, long session) {
    recordOpen(namespace, inode, session);
  }

  /// Returns whether the file is known to have been opened more than once and may still be shared.
  default boolean isShared(int namespace, InodeId inode) {
    return false;
  }

  /// Records that a client that has the file open may write under a key that re-encryption
  /// replaces. Lasts as long as a lease.
  default void recordOldKeyWriter(int namespace, InodeId inode) {}

  /// Returns whether a client may still write the file under such a key.
  default boolean hasOldKeyWriter(int namespace, InodeId inode) {
    return isLeased(namespace, inode);
  }
}
