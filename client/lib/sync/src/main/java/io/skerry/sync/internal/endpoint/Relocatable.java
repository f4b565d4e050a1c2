package io.skerry.sync.internal.endpoint;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// The part of an [Endpoint] whose tree can continue from an earlier state: at a mirror after a
/// failover, or in place after a *rollback*, which includes the restore of a backup. It then has
/// the names, content, permissions and modification times of that state, but other IDs and stamps.
/// Thread-safe.
public interface Relocatable {
  /// How the tree came to its current place.
  ///
  /// @param site names that place for the user; empty after a rollback
  /// @param id the same for all clients that come from the same place; negative after a rollback
  /// @param sequence the last [#sequence] of the former place whose changes have arrived, or
  ///   [#COMPLETE] or [#UNKNOWN]
  /// @param snapshot holds the tree as it arrived; empty if none does. After a rollback, it is the
  ///   [position][Endpoint#position] to which the tree has returned.
  record Relocation(String site, long id, long sequence, String snapshot) {
    /// No change was lost.
    public static final long COMPLETE = Long.MAX_VALUE;

    /// Any change may have been lost.
    public static final long UNKNOWN = -1;

    /// @param id not negative
    public static Relocation ofRollback(long id, long sequence, String position) {
      return new Relocation("", ~id, sequence, position);
    }

    public boolean isRollback() {
      return id < 0;
    }
  }

  /// Returns the position in the tree's history that [Endpoint#changes] or [Endpoint#position] has
  /// last seen. It grows with each change. Performs no I/O.
  long sequence();

  /// Returns whether the tree is known to have moved since [Endpoint#identity]. Performs no I/O.
  boolean hasMoved();

  /// Returns empty unless `current` continues `earlier` in another place, or from a known earlier
  /// state. Both are results of [Endpoint#identity].
  ///
  /// @param position the last [Endpoint#position] of `earlier`; may be empty
  Optional<Relocation> relocation(String earlier, String current, String position)
      throws IOException;

  /// Returns an entry of a [Relocation#snapshot], or empty if it cannot be read. After a rollback,
  /// only the paths that have not changed since are readable.
  Optional<Entry> statSnapshot(Relocation relocation, String path) throws IOException;

  /// Returns those of the IDs whose entries have not been deleted, wherever they are now.
  Set<Long> existing(Set<Long> ids) throws IOException;

  /// Returns what [#setAnnotation] has stored; empty if nothing, or if there is no such directory.
  byte[] annotation(String directory) throws IOException;

  /// Stores up to 32 KiB for other clients in a directory. It requires permission to write there.
  void setAnnotation(String directory, byte[] value) throws IOException;
}
