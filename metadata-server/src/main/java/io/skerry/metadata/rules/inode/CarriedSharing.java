package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Optional;

/// The [Sharing] and [ModeOrigin] of an inode, as mirrors copy them with its other attributes (ADR
/// 0053). A failover restores them from its recovery point.
///
/// @param ownerOnly see [Privacy#isShownByLocation]; the mode may come with the bits that are shown
/// @param sharing without pending saves; the times of its grants have no meaning
/// @param linksBound for a namespace's root, see [LinkScope#areBound]
public record CarriedSharing(
    ModeOrigin origin, boolean ownerOnly, Sharing sharing, boolean linksBound) {
  public static final CarriedSharing NONE =
      new CarriedSharing(ModeOrigin.CHOSEN, false, Sharing.NONE, false);

  /// Above the limit of one side, because a two-way link merges two.
  public static final int MAX_ENTRIES = 4 * Sharing.MAX_ENTRIES;

  private static final int GROUP_AND_OTHERS = 077;

  /// Returns whether a caller may read and set the sharing of entries.
  public static boolean isAvailableTo(Caller caller) {
    return caller.isMirror() || (caller.superuser() && caller.scope().equals(TokenScope.FULL));
  }

  /// Returns whether a caller only reproduces a tree, so that the server must not derive any
  /// sharing from its changes: a mirror service, or an administrator during a failover.
  public static boolean isCopiedBy(StateReader state, Caller caller, int namespace) {
    return caller.isMirror() || SystemAttribute.failover(state, caller, namespace).isPresent();
  }

  /// Returns empty instead of [#NONE]. A root has a value exactly if the cluster can store one.
  public static Optional<CarriedSharing> of(StateReader state, Inode inode) {
    boolean root = inode.id().number() == InodeId.ROOT.number();
    var carried =
        new CarriedSharing(
            inode.ownership().origin(),
            Privacy.isShownByLocation(inode),
            inode.sharing().withSaves(List.of()),
            root && LinkScope.areBound(state, inode.namespace()));
    return Optional.of(carried).filter(it -> root ? Privacy.isRecorded(state) : !it.equals(NONE));
  }

  /// Returns what to store if a mirror service sends no sharing, as that of 0.1.0 does. At a
  /// replica, no share may then reach the entry, because its primary may withhold it.
  static Optional<CarriedSharing> whenMissing(StateReader state, Caller caller, Inode inode) {
    if (!caller.isMirror() || replica(state, inode).isEmpty()) {
      return Optional.empty();
    }
    boolean covered =
        !inode.id().equals(InodeId.ROOT)
            && ShareCoverage.isGranted(state, inode.namespace(), new InodeId(inode.parent()));
    Sharing none = covered ? Sharing.NONE.withOffer(Sharing.Offer.WITHHELD) : Sharing.NONE;
    return Optional.of(new CarriedSharing(ModeOrigin.CHOSEN, false, none, false));
  }

  private static Optional<Mirror> replica(StateReader state, Inode inode) {
    return state.mirrors(inode.namespace()).stream()
        .filter(it -> it.role() == MirrorConfig.Role.REPLICA)
        .findFirst();
  }

  /// Returns the inode with this sharing. A cluster that cannot store it keeps none.
  Inode applyTo(Overlay state, Caller caller, Inode inode, long nowNanos) throws RejectedException {
    if (!isAvailableTo(caller)) {
      throw RejectedException.notPermitted(
          "Only a mirror or an administrator can set the sharing of an entry; add a share instead");
    }
    if (sharing.isPublished() && !inode.isDirectory() && inode.type() != FileType.REGULAR) {
      throw RejectedException.invalid("Only a directory or a regular file can be shared");
    }
    if (!Privacy.isRecorded(state)) {
      return inode;
    }
    if (inode.id().equals(InodeId.ROOT)) {
      replica(state, inode).ifPresent(link -> followLinksBound(state, link));
    }
    Inode.Ownership own = inode.ownership();
    int mode = ownerOnly ? own.mode() & ~GROUP_AND_OTHERS : own.mode();
    List<Grant> grants =
        sharing.grants().stream().map(it -> arrived(it, inode.sharing(), nowNanos)).toList();
    boolean removes =
        inode.fileKey() != 0
            && !(grants.containsAll(inode.sharing().grants())
                && sharing.links().containsAll(inode.sharing().links()));
    return inode
        .withExtras(inode.extras().withKeyExposed(removes || inode.extras().keyExposed()))
        .withOwnership(own.withMode(mode).withOrigin(origin))
        .withSharing(sharing.withGrants(grants).withSaves(inode.sharing().saves()));
  }

  /// A share hides the history from before its arrival. What the other side had deleted before it
  /// added the share is deleted here later than that.
  private static Grant arrived(Grant grant, Sharing present, long nowNanos) {
    long since =
        present
            .grant(grant.grantee())
            .filter(it -> it.id() == grant.id())
            .map(Grant::sinceNanos)
            .orElse(nowNanos);
    return new Grant(
        grant.id(),
        grant.writeId(),
        grant.grantee(),
        grant.grantor(),
        grant.authority(),
        since,
        grant.opensPrivate());
  }

  /// Only a new replica returns to links that work by name, because it has no bound ones.
  private void followLinksBound(Overlay state, Mirror link) {
    var bound = new Counter(Counter.Kind.LINKS_BOUND, link.namespace(), 1);
    if (linksBound) {
      state.put(bound);
    } else if (link.isInitialCopy()) {
      state.delete(bound.key());
    }
  }
}
