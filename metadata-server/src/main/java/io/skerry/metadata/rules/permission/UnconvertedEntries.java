package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// A share of format level 1 gives an entry without an offer only the permissions of its ACL, even
/// if the shared directory already stores the grant. The conversion changes an entry's offer and
/// ACL together, so it needs no lock and can stop after any inode.
public final class UnconvertedEntries {
  private UnconvertedEntries() {}

  /// Returns whether an entry is in a share of format level 1 and has not been converted.
  public static boolean contains(StateReader state, Inode entry) {
    return entry.sharing().grants().isEmpty()
        && !pendingShares(state, entry).isEmpty()
        && !ShareCoverage.of(state, entry).unconverted().isEmpty();
  }

  /// Returns the shares of the whole namespace whose grants do not apply to an entry yet.
  public static List<Share> pendingShares(StateReader state, Inode entry) {
    if (entry.sharing().offer() != Sharing.Offer.INHERITED) {
      return List.of();
    }
    List<Share> shares =
        state
            .forHistory()
            .get(Namespace.key(entry.namespace()))
            .map(it -> it.roles().shares())
            .orElse(List.of());
    return shares.isEmpty() ? shares : shares.stream().filter(Share::isActive).toList();
  }

  /// Returns whether an entry's ACL admits the member of an unconverted share.
  static boolean isShared(StateReader state, Inode entry, List<Acl.Entry> acl) {
    return !acl.isEmpty()
        && (entry.ownership().mode() & 070) != 0
        && entry.sharing().grants().isEmpty()
        && pendingShares(state, entry).stream()
            .anyMatch(it -> acl.stream().anyMatch(it.grantee()::isNamedBy));
  }
}
