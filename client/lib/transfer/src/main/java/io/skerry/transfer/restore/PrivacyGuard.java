package io.skerry.transfer.restore;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.transfer.store.Location;
import java.util.List;
import java.util.Optional;

/// Keeps a restore from opening an entry that has been made private since the snapshot.
/// Thread-safe.
record PrivacyGuard(RestoreContext context, RestoreListener listener) {
  /// Returns the state to restore: `source`, or a private copy of it.
  ///
  /// @param live the entry that has the source's path now
  FileStatus apply(Location target, FileStatus source, Optional<FileStatus> live)
      throws SkerryException {
    if (context.access() != SnapshotRestore.Access.KEEP_PRIVATE
        || source.isSymbolicLink()
        || !isPrivateNow(source, live)
        || Restrictions.of(context.attributes(source)).isPrivate()) {
      return source;
    }
    listener.keptPrivate(target.path());
    return new FileStatus(
        source.path(),
        source.name(),
        source.type(),
        source.mode() & ~077,
        source.owner(),
        source.group(),
        source.uid(),
        source.gid(),
        source.size(),
        source.links(),
        source.atime(),
        source.mtime(),
        source.ctime(),
        source.version(),
        source.linkTarget(),
        source.inode(),
        source.device(),
        source.hasAcl(),
        source.hasXattrs(),
        source.holeBytes(),
        source.aclId());
  }

  /// Returns the attributes that an entry has after `chmod go=`.
  static EntryAttributes restricted(EntryAttributes attributes) {
    List<AclEntry> acl =
        attributes.acl().stream()
            .map(it ->
                it.tag() == AclEntry.Tag.MASK || it.tag() == AclEntry.Tag.OTHER
                    ? new AclEntry(it.tag(), "", 0)
                    : it)
            .toList();
    return Restrictions.PRIVATE.applyTo(attributes.withAcls(acl, attributes.defaultAcl()));
  }

  /// The server calls an entry of a snapshot private also if it has become so since.
  private static boolean isPrivateNow(FileStatus source, Optional<FileStatus> live) {
    return source.isPrivate()
        || live.filter(it -> it.isPrivate() && it.type() == source.type()).isPresent();
  }
}
