package io.skerry.disk;

import java.io.IOException;
import java.util.Optional;

/// The system's notifications about changes in directories. [#await] and [#stop] may be called at
/// any time, and the other methods by one thread at a time.
public interface EventQueue extends AutoCloseable {
  /// What has happened to an entry.
  enum Change {
    /// It is not a directory.
    FILE,
    /// It is a file that was created or moved here.
    FILE_ARRIVED,
    /// It is a file whose permissions may have changed.
    FILE_ATTRIBUTES,
    /// It was a file that has been deleted.
    FILE_DELETED,
    /// It is a directory whose permissions may have changed.
    ATTRIBUTES,
    /// It may be a new directory.
    APPEARED,
    /// It may have been a directory whose watches are now elsewhere.
    LEFT
  }

  /// Receives events. A watch is a result of [#add].
  interface Listener {
    /// @param name the path below the watched directory; empty if it cannot be decoded, and the
    ///   empty string for the directory itself
    void changed(Object watch, Optional<String> name, Change change);

    /// A watched directory no longer exists.
    void ended(Object watch);

    /// Events below a watched directory were dropped.
    void overflowed(Object watch);

    /// Any events may have been dropped.
    void overflowed();
  }

  /// No further directory can be watched, or no further events be read.
  final class BrokenException extends IOException {
    private static final long serialVersionUID = 1L;

    BrokenException(String message) {
      super(message);
    }
  }

  /// Returns whether the watch of the root covers the whole tree.
  default boolean isRecursive() {
    return false;
  }

  /// Watches a directory. Adding it again, also under another path, returns an equal watch.
  Object add(Descriptor directory) throws IOException;

  void remove(Object watch);

  /// Waits until there may be events, or until [#stop].
  void await();

  /// Passes on the queued events.
  ///
  /// @param complete whether they must include all changes made before this call
  void drain(Listener listener, boolean complete) throws BrokenException;

  void stop();

  /// Must not be called during [#await].
  @Override
  void close();
}
