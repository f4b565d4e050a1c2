package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.Overlay;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// Identifies the metadata that a delegation covers. There are five kinds of key:
///
/// - inode: all rows stored under an inode ID, including a directory's entries
/// - traversal: the attributes needed to resolve a path through a directory
/// - name: a single directory entry
/// - siblings: the absence of further names in a directory, which only additions invalidate
/// - namespace: the namespace row, whose key wraps the file keys
///
/// Traversal and name keys remain valid while other entries are added and removed.
///
/// @param invalidationKey an inode ID or name hash, with the kind in the top two bits; opaque to
///   clients
public record DelegationKey(int namespace, long invalidationKey) {
  private static final int NO_NAMESPACE = -1;
  private static final int BYTES = Integer.BYTES + Long.BYTES;
  private static final long NO_INODE = 0;
  private static final long TRAVERSAL = 1L << 62;
  private static final long NAME = 1L << 63;

  /// Returns the key of the inode or namespace that a row belongs to, if any.
  static Optional<DelegationKey> of(RowKey<?> key) {
    return of(key.table(), key.bytes());
  }

  /// Returns the traversal key of a directory.
  static DelegationKey traversal(RowKey<Inode> directory) {
    return of(directory).orElseThrow().asTraversal();
  }

  DelegationKey asTraversal() {
    return new DelegationKey(namespace, invalidationKey | TRAVERSAL);
  }

  DelegationKey asSiblings() {
    return new DelegationKey(namespace, invalidationKey | TRAVERSAL | NAME);
  }

  boolean siblings() {
    return (invalidationKey & (TRAVERSAL | NAME)) == (TRAVERSAL | NAME);
  }

  /// Returns the siblings key of the parent directory if the changed row adds a directory entry.
  static Optional<DelegationKey> siblings(RowKey<?> key, Overlay changed) {
    return key.table() == Table.DENTRY && changed.get(key).isPresent()
        ? of(key).map(DelegationKey::asSiblings)
        : Optional.empty();
  }

  /// Returns the key of one directory entry. Entries whose hashes collide are recalled together.
  static DelegationKey name(RowKey<?> entry) {
    CRC32C digest = new CRC32C();
    digest.update(entry.bytes());
    DelegationKey directory = of(entry).orElseThrow();
    return new DelegationKey(
        directory.namespace,
        NAME | ((digest.getValue() << 30) ^ (directory.invalidationKey & ~TRAVERSAL)));
  }

  /// Returns whether the key covers only part of an inode.
  boolean isPartial() {
    return invalidationKey >>> 62 != 0;
  }

  /// Returns the keys that a command's changes invalidate.
  ///
  /// @param changed the command's changes, overlaid on the previous state
  static Set<DelegationKey> invalidatedBy(Overlay changed) {
    Set<DelegationKey> invalidated = new LinkedHashSet<>();
    for (RowKey<?> key : changed.keys()) {
      of(key).ifPresent(invalidated::add);
      if (key.table() == Table.DENTRY) {
        invalidated.add(name(key));
        // A listing delegates each child's inode instead of its name, which halves the grants.
        if (changed.before(key).orElse(null) instanceof Dentry previous) {
          invalidated.add(new DelegationKey(previous.namespace(), previous.child().value()));
        }
        siblings(key, changed).ifPresent(invalidated::add);
      }
    }
    changed.traversalChanges().forEach(key -> invalidated.add(traversal(key)));
    return invalidated;
  }

  /// Returns a pseudo-key that tracks an in-flight session removal. It is never granted.
  static DelegationKey ofSession(long session) {
    return new DelegationKey(NO_NAMESPACE, session);
  }

  /// Returns the pseudo-keys of the sessions that a command removes. A new leader infers from the
  /// session rows whether delegations may exist, so a session must not be removed while its lease
  /// is active or about to start.
  static Set<DelegationKey> removedSessions(Overlay changed) {
    Set<DelegationKey> removed = new LinkedHashSet<>();
    for (RowKey<?> key : changed.keys()) {
      if (key.table() == Table.SESSION) {
        long session = ByteBuffer.wrap(key.bytes()).getLong();
        if (changed.get(Session.key(session)).isEmpty()) {
          removed.add(ofSession(session));
        }
      }
    }
    return removed;
  }

  /// @param bytes a row key or key prefix
  static Optional<DelegationKey> of(Table table, byte[] bytes) {
    if (table == Table.NAMESPACE && bytes.length == Integer.BYTES) {
      return Optional.of(new DelegationKey(ByteBuffer.wrap(bytes).getInt(), NO_INODE));
    }
    boolean keyedByInode =
        table == Table.INODE
            || table == Table.DENTRY
            || table == Table.EXTENT
            || table == Table.EXTENDED_ATTRIBUTE;
    if (!keyedByInode || bytes.length < BYTES) {
      return Optional.empty();
    }
    ByteBuffer key = ByteBuffer.wrap(bytes);
    return Optional.of(new DelegationKey(key.getInt(), key.getLong()));
  }
}
