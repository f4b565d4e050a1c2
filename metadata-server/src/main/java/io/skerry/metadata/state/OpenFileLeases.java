package io.skerry.metadata.state;

import io.skerry.proto.types.InodeId;

/// Who has files open, as the memory of the leader has it. Asked only while a command is decided,
/// which happens on the leader alone.
public interface OpenFileLeases {
  /// Nobody has anything open.
  OpenFileLeases NONE =
      new OpenFileLeases() {
        @Override
        public long lifeMillis() {
          return 60_000;
        }

        @Override
        public boolean held(int namespace, InodeId inode) {
          return false;
        }

        @Override
        public void opened(int namespace, InodeId inode, long session) {}
      };

  /// How long a hold lasts that is not stated again, and what is no longer referred to stays before
  /// anybody asks whether it is held.
  long lifeMillis();

  /// Whether somebody may go on using the file though no directory names it.
  boolean held(int namespace, InodeId inode);

  /// A session has opened the file for writing.
  void opened(int namespace, InodeId inode, long session);

  /// A session has made the file and has it open. Who held its number before did so by a command
  /// that was not committed.
  default void made(int namespace, InodeId inode, long session) {
    opened(namespace, inode, session);
  }

  /// Whether the file is known to have been opened more than once, and may still be open so.
  default boolean shared(int namespace, InodeId inode) {
    return false;
  }
}
