package io.skerry.metadata.coordination.delegation;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Overlay;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// What is delegated: an inode with everything that is stored under its number, a directory's names
/// among it; or less than that: the way through a directory, or a single name in one, which stay as
/// they are while other names come and go; or that a directory has no other names than it has,
/// which stays so while names go; or the row of the namespace, whose key opens its files.
///
/// @param mark an inode's number, or that with some of the highest bits set. Clients only compare
///   it
public record DelegationKey(int namespace, long mark) {
  private static final int NO_NAMESPACE = -1;
  private static final int BYTES = Integer.BYTES + Long.BYTES;
  private static final long NO_INODE = 0;
  private static final long WAY = 1L << 62;
  private static final long NAME = 1L << 63;

  /// The inode or namespace that a row belongs to, if it belongs to one.
  static Optional<DelegationKey> of(RowKey<?> key) {
    return of(key.table(), key.bytes());
  }

  /// The way through a directory.
  static DelegationKey way(RowKey<Inode> directory) {
    return of(directory).orElseThrow().asWay();
  }

  DelegationKey asWay() {
    return new DelegationKey(namespace, mark | WAY);
  }

  DelegationKey asSiblings() {
    return new DelegationKey(namespace, mark | WAY | NAME);
  }

  boolean siblings() {
    return (mark & (WAY | NAME)) == (WAY | NAME);
  }

  /// The names of the directory that a changed row adds one to, if it does.
  static Optional<DelegationKey> siblings(RowKey<?> key, Overlay changed) {
    return key.table() == Table.DENTRY && changed.get(key).isPresent()
        ? of(key).map(DelegationKey::asSiblings)
        : Optional.empty();
  }

  /// One name, by a digest: two that share it are asked back together.
  static DelegationKey name(RowKey<?> entry) {
    CRC32C digest = new CRC32C();
    digest.update(entry.bytes());
    DelegationKey directory = of(entry).orElseThrow();
    return new DelegationKey(
        directory.namespace, NAME | ((digest.getValue() << 30) ^ (directory.mark & ~WAY)));
  }

  /// Whether it is less than an inode: changes of the rest do not matter to who holds it.
  boolean partial() {
    return mark >>> 62 != 0;
  }

  /// What a command touches that has changed some rows.
  ///
  /// @param changed rows over those that were there before
  static Set<DelegationKey> touched(Overlay changed) {
    Set<DelegationKey> touched = new LinkedHashSet<>();
    for (RowKey<?> key : changed.keys()) {
      of(key).ifPresent(touched::add);
      if (key.table() == Table.DENTRY) {
        touched.add(name(key));
        // Who has a name from a listing holds what it names instead: half as much to note.
        if (changed.before(key).orElse(null) instanceof Dentry former) {
          touched.add(new DelegationKey(former.namespace(), former.child().value()));
        }
        siblings(key, changed).ifPresent(touched::add);
      }
    }
    changed.changedWays().forEach(key -> touched.add(way(key)));
    return touched;
  }

  /// A session as what a batch removes: not to be delegated, but to be known while it is in flight.
  static DelegationKey ofSession(long session) {
    return new DelegationKey(NO_NAMESPACE, session);
  }

  /// A new leader learns from the sessions whether anybody may hold anything: none may go while its
  /// lease lasts, or is about to begin.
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

  /// @param bytes a row's key, or the beginning of one
  static Optional<DelegationKey> of(Table table, byte[] bytes) {
    if (table == Table.NAMESPACE && bytes.length == Integer.BYTES) {
      return Optional.of(new DelegationKey(ByteBuffer.wrap(bytes).getInt(), NO_INODE));
    }
    boolean under =
        table == Table.INODE
            || table == Table.DENTRY
            || table == Table.EXTENT
            || table == Table.EXTENDED_ATTRIBUTE;
    if (!under || bytes.length < BYTES) {
      return Optional.empty();
    }
    ByteBuffer key = ByteBuffer.wrap(bytes);
    return Optional.of(new DelegationKey(key.getInt(), key.getLong()));
  }
}
