package io.skerry.client;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Manages snapshots: atomic, read-only images of a namespace, whose files are readable below
/// [SnapshotStatus#path]. Thread-safe. Each change is applied exactly once.
///
/// A namespace is given as `demo` or `/demo`. Changes fail with PERMISSION_DENIED unless the caller
/// is an owner of the namespace or an administrator. An unknown namespace or snapshot is NOT_FOUND.
public interface Snapshots {
  /// Takes a snapshot of all committed data, in constant time.
  ///
  /// @param name a file name without control characters; the prefixes `@`, `auto-hourly-`,
  ///   `auto-daily-` and `auto-weekly-` are reserved
  /// @throws SkerryException ALREADY_EXISTS if the name is in use; INVALID_ARGUMENT or
  ///   NAME_TOO_LONG if it is invalid; QUOTA_EXCEEDED at 1,024 snapshots or above the namespace's
  ///   history limit
  @Routed(NAMESPACE)
  SnapshotStatus create(String namespace, String name) throws SkerryException;

  /// Deletes a snapshot. Its space is reclaimed in the background.
  ///
  /// @throws SkerryException NOT_PERMITTED if it is locked
  @Routed(NAMESPACE)
  void delete(String namespace, String name) throws SkerryException;

  /// Returns the snapshots of a namespace, oldest first.
  ///
  /// @throws SkerryException PERMISSION_DENIED unless the caller owns the namespace or can list its
  ///   root directory
  @Routed(NAMESPACE)
  List<SnapshotStatus> list(String namespace) throws SkerryException;

  /// Renames a snapshot. A scheduled snapshot becomes a manual one, which retention never deletes.
  ///
  /// @param newName subject to the rules and errors of [#create]
  /// @throws SkerryException NOT_PERMITTED if it is locked
  @Routed(NAMESPACE)
  void rename(String namespace, String name, String newName) throws SkerryException;

  /// Prevents everyone, including administrators, from deleting or renaming a snapshot.
  ///
  /// @param until the end of the lock, with millisecond precision
  /// @throws SkerryException ROLE_REFUSED unless the caller is an administrator; NOT_PERMITTED if
  ///   this would shorten a lock; INVALID_ARGUMENT unless `until` is within the next 100 years
  @Routed(NAMESPACE)
  void lock(String namespace, String name, Instant until) throws SkerryException;

  /// Compares a snapshot with another or with the live tree, at a cost proportional to the changes.
  /// A comparison with the live tree is not atomic: entries that change while it runs may be
  /// missing or repeated.
  ///
  /// @param to a snapshot, which may be older than `from`; empty for the live tree
  @Routed(NAMESPACE)
  SnapshotDiff diff(String namespace, String from, Optional<String> to) throws SkerryException;

  /// Returns whether two regular files of one namespace refer to the same stored data, as a clone
  /// and its source do. True implies equal content; false implies nothing. Reads no data.
  ///
  /// @throws SkerryException PERMISSION_DENIED unless both are readable; VERSION_CONFLICT if one
  ///   has been written or replaced since its status was read
  @Routed(NAMESPACE)
  boolean sharesData(FileStatus first, FileStatus second) throws SkerryException;
}
