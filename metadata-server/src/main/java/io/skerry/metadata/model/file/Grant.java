package io.skerry.metadata.model.file;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;
import java.util.function.LongPredicate;

/// A share, as the inode of the shared file or directory stores it (ADR 0047).
///
/// @param id random and not 0. The log of withdrawals names it once the share is removed
/// @param writeId 0 for a reader. Otherwise like `id`, for the permission to write alone
/// @param grantor uid of the user who added the share
/// @param sinceNanos when the share was added; earlier versions, deletions and changes stay hidden
/// @param opensPrivate whether the entry was private then, so that the share applies although it is
public record Grant(
    long id,
    long writeId,
    Share.Grantee grantee,
    int grantor,
    Share.Authority authority,
    long sinceNanos,
    boolean opensPrivate) {
  public NamespaceRole role() {
    return writeId == 0 ? NamespaceRole.READER : NamespaceRole.WRITER;
  }

  /// Returns what remains of the share after the withdrawals that the cluster has recorded.
  public Optional<Grant> without(LongPredicate withdrawn) {
    if (withdrawn.test(id)) {
      return Optional.empty();
    }
    return Optional.of(
        writeId != 0 && withdrawn.test(writeId)
            ? new Grant(id, 0, grantee, grantor, authority, sinceNanos, opensPrivate)
            : this);
  }

  /// Returns the share of the inode that stores this grant.
  public Share of(InodeId inode) {
    return new Share(inode, grantee, role(), grantor, authority, 0);
  }
}
