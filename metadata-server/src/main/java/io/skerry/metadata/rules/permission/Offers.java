package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Records who put an entry into a shared directory; see [Sharing.Offer]. Only that entry's inode
/// changes, whatever is below it. A mirror service copies offers with the files.
public record Offers(StateReader state, Caller caller) {
  /// Returns the inode after its owner or a superuser has created it in a directory.
  public Inode offered(Inode inode, InodeId directory) {
    return caller.isMirror()
            || !ShareCoverage.isGranted(state, inode.namespace(), directory)
            || UnconvertedEntries.contains(
                state, state.get(Inode.key(inode.namespace(), directory)).orElseThrow())
        ? inode
        : inode.withSharing(inode.sharing().withOffer(own()));
  }

  /// Returns the inode after its owner or a superuser has set its permissions. That offers an entry
  /// which its shares did not reach; others need no change.
  public Inode offeredInPlace(Inode inode) {
    if (inode.parent() == 0
        || inode.id().equals(InodeId.ROOT)
        || UnconvertedEntries.contains(state, inode)) {
      return inode;
    }
    boolean reached =
        inode.sharing().offer() == Sharing.Offer.BY_ADMINISTRATOR
            || (!caller.superuser()
                && ShareReach.of(state, caller, inode)
                    .offer(caller, Permissions.access(state, inode))
                    .equals(Optional.of(Sharing.Offer.BY_ADMINISTRATOR))
                && inode.isDirectory());
    return reached ? inode : offered(inode, new InodeId(inode.parent()));
  }

  private Sharing.Offer own() {
    return caller.superuser() ? Sharing.Offer.BY_ADMINISTRATOR : Sharing.Offer.BY_OWNER;
  }

  /// Returns the offer of an inode that is about to get a name in another directory.
  public Sharing.Offer afterMove(Inode inode, InodeId directory) {
    if (caller.isMirror()
        || !Privacy.isRecorded(state)
        || UnconvertedEntries.contains(state, inode)) {
      return inode.sharing().offer();
    }
    boolean shared = ShareCoverage.isGranted(state, inode.namespace(), directory);
    boolean owner = Permissions.isOwnerOrSuperuser(caller, inode);
    if (caller.superuser() || (owner && !shared)) {
      return shared ? own() : Sharing.Offer.INHERITED;
    }
    Optional<Sharing.Offer> kept =
        ShareReach.of(state, caller, inode).offer(caller, Permissions.access(state, inode));
    if (kept.isPresent()) {
      return kept.get();
    }
    if (owner
        || (!inode.isDirectory()
            && Permissions.grants(state, caller, inode, Permissions.READ | Permissions.WRITE))) {
      return shared ? Sharing.Offer.BY_OWNER : Sharing.Offer.INHERITED;
    }
    return shared || isOffered(inode) || hasOfferedAncestor(inode.namespace(), directory)
        ? Sharing.Offer.WITHHELD
        : Sharing.Offer.INHERITED;
  }

  private boolean hasOfferedAncestor(int namespace, InodeId directory) {
    return Ancestry.of(state, namespace, directory, Permissions.MAX_DEPTH).stream()
        .flatMap(it -> it.chain().stream())
        .anyMatch(Offers::isOffered);
  }

  private static boolean isOffered(Inode inode) {
    return inode.sharing().offer() != Sharing.Offer.INHERITED;
  }
}
