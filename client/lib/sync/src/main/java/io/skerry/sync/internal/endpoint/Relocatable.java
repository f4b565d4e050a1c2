package io.skerry.sync.internal.endpoint;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// The part of an [Endpoint] whose tree can move to a mirror. A mirror has the same names, content,
/// permissions and modification times, but other IDs and stamps. Thread-safe.
public interface Relocatable {
  /// How the tree came to its current place.
  ///
  /// @param site names that place for the user
  /// @param id the same for all clients that come from the same place
  /// @param sequence the last [#sequence] of the former place whose changes have arrived, or
  ///   [#COMPLETE] or [#UNKNOWN]
  /// @param snapshot holds the tree as it arrived; empty if none does
  record Relocation(String site, long id, long sequence, String snapshot) {
    /// No change was lost.
    public static final long COMPLETE = Long.MAX_VALUE;

    /// Any change may have been lost.
    public static final long UNKNOWN = -1;
  }

  /// Returns the position in the tree's history that [Endpoint#changes] or [Endpoint#position] has
  /// last seen. It grows with each change. Performs no I/O.
  long sequence();

  /// Returns whether the tree is known to have moved since [Endpoint#identity]. Performs no I/O.
  boolean hasMoved();

  /// Returns empty unless `current` continues `earlier` in another place. Both arguments are
  /// results of [Endpoint#identity].
  Optional<Relocation> relocation(String earlier, String current) throws IOException;

  /// Returns an entry of a [Relocation#snapshot], or empty if it cannot be read.
  Optional<Entry> statSnapshot(String snapshot, String path) throws IOException;

  /// Returns those of the IDs whose entries have not been deleted, wherever they are now.
  Set<Long> existing(Set<Long> ids) throws IOException;

  /// Returns what [#setAnnotation] has stored; empty if nothing, or if there is no such directory.
  byte[] annotation(String directory) throws IOException;

  /// Stores up to 32 KiB for other clients in a directory. It requires permission to write there.
  void setAnnotation(String directory, byte[] value) throws IOException;
}
