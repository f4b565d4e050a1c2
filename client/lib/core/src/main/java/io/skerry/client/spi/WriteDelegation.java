package io.skerry.client.spi;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/// Exclusive access to the entries created through this object, which lets a front end acknowledge
/// changes to them before they are committed (ADR 0044). Thread-safe.
///
/// A request from another connection that reads or changes such an entry, or its name, recalls the
/// delegation and waits until it is closed. Requests from the same connection never do.
public interface WriteDelegation extends AutoCloseable {
  /// Grants delegations to one user; obtained from `FileSystem.extension`.
  interface Source {
    /// Returns a delegation that covers no entries yet. The caller must close it.
    ///
    /// @param path any path in the namespace
    /// @param onRecall called when the holder must commit its changes and close the delegation;
    ///   must not block
    /// @throws SkerryException if none is granted, in which case ordinary calls may still succeed
    @Routed(NAMESPACE)
    WriteDelegation acquire(String path, Runnable onRecall) throws SkerryException;
  }

  /// The identity whose permissions the server checks.
  ///
  /// @param groups the IDs of all its user groups, including `gid`
  record Holder(int uid, int gid, Set<Integer> groups, boolean superuser) {}

  /// A change for [#commit].
  sealed interface Change {
    /// Returns the entry's new change time, so that it equals what the holder has reported. The
    /// server limits it to between an hour before and 30 seconds after its own time.
    Instant ctime();
  }

  /// Creates a file, directory or symbolic link in a directory that the delegation covers.
  ///
  /// @param inode an unused result of [#reserveInode]
  /// @param directoryTime the directory's new modification and change time, limited like `ctime`
  record Create(long inode, NewEntry entry, Instant ctime, Instant directoryTime)
      implements Change {}

  /// Sets the attributes of an entry that the delegation covers.
  record Update(String path, EntryAttributes attributes, Instant ctime) implements Change {}

  /// Returns the holder as of the acquisition.
  Holder holder();

  /// Returns whether the delegation is known to be held and has not been recalled. Never blocks.
  boolean isValid();

  /// Returns an unused inode ID. IDs are reserved in ranges, so this rarely sends a request. They
  /// may be used in any order, or not at all.
  long reserveInode() throws SkerryException;

  /// Like `FileSystem.createDirectory`, and covers the new directory.
  ///
  /// @throws SkerryException LOCK_LOST, having created nothing, if the delegation was revoked
  FileStatus createDirectory(String path, int mode, int umask) throws SkerryException;

  /// Applies changes in order, each atomically and exactly once, and waits until each is durable or
  /// has failed. An outage delays this call until the thread is interrupted. Changes fail with
  /// LOCK_LOST once the delegation has been revoked.
  ///
  /// @return one outcome per change, in input order
  List<CreateOutcome> commit(List<Change> changes);

  /// Opens a committed file that the delegation covers, with the access of the call that creates a
  /// file: its mode is not checked. Waits through an outage like [#commit].
  FileEditor edit(String path) throws SkerryException;

  /// Returns the delegation. If the cluster is unreachable, this continues in the background.
  @Override
  void close();
}
