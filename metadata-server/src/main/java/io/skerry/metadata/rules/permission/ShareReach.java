package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.PosixId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The permissions that shares give a caller at one point of a path, computed from the root
/// downwards (ADR 0047). They add to those of modes and ACLs.
///
/// A share ends at a private entry, and at one whose owner has not agreed to it. The owner of a
/// shared directory counts as a member, and the owner of any directory keeps access to what others
/// have offered in it.
record ShareReach(List<Membership> memberships) {
  static final ShareReach NONE = new ShareReach(List.of());

  /// The sponsor who speaks for every owner.
  private static final int ADMINISTRATOR = PosixId.INVALID;

  private static final int MAX_LINKS_TRIED = 64;

  /// One share that has come this far.
  ///
  /// @param sponsor uid of the owner whose entries it passes on without an offer of their own
  /// @param granted false if the caller only owns a directory above
  private record Membership(
      Share.Grantee grantee, int bits, int sponsor, long sinceNanos, boolean granted) {
    Optional<Membership> at(Inode entry) {
      int owner = entry.ownership().uid();
      return switch (entry.sharing().offer()) {
        case INHERITED ->
            Optional.of(this).filter(_ -> sponsor == ADMINISTRATOR || sponsor == owner);
        case BY_OWNER -> Optional.of(sponsoredBy(owner));
        case BY_ADMINISTRATOR -> Optional.of(sponsoredBy(granted ? ADMINISTRATOR : owner));
        case WITHHELD -> Optional.empty();
      };
    }

    /// Returns whether this is that of an owner, or may come from one of the unconverted shares.
    boolean awaits(List<Share> pending) {
      return sinceNanos == 0 || pending.stream().anyMatch(it -> it.grantee().equals(grantee));
    }

    private Membership sponsoredBy(int uid) {
      return new Membership(grantee, bits, uid, sinceNanos, granted);
    }
  }

  /// Returns the reach at an inode, through all of its links. The inode may be deleted or in a
  /// snapshot.
  static ShareReach of(StateReader live, Caller caller, Inode inode) {
    StateReader state = inode.id().isLive() ? live : HistoryView.of(live);
    Set<Membership> all = new LinkedHashSet<>(above(state, caller, inode, inode.parent()));
    if (!inode.isDirectory() && inode.links() > 1) {
      for (LinkName link :
          state.scan(LinkName.of(inode.namespace(), inode.id()), MAX_LINKS_TRIED)) {
        all.addAll(above(state, caller, inode, link.parent().value()));
      }
    }
    return new ShareReach(List.copyOf(all)).at(state, caller, inode);
  }

  private static List<Membership> above(
      StateReader state, Caller caller, Inode inode, long parent) {
    List<Inode> chain = new ArrayList<>();
    long next = inode.id().number() == InodeId.ROOT.number() ? 0 : parent;
    while (next != 0 && chain.size() < Permissions.MAX_DEPTH) {
      InodeId id = new InodeId(next);
      Optional<Inode> found =
          state
              .getForTraversal(Inode.key(inode.namespace(), id))
              .filter(it -> it.parent() != 0)
              .or(() -> new HistoryPermissions(state, caller).present(inode.namespace(), id));
      found.ifPresent(chain::add);
      next = id.number() == InodeId.ROOT.number() ? 0 : found.map(Inode::parent).orElse(0L);
    }
    ShareReach reach = NONE;
    for (Inode directory : chain.reversed()) {
      reach = reach.at(state, caller, directory);
    }
    return reach.memberships;
  }

  /// Returns the reach at an entry of the directory that has this one.
  ShareReach at(StateReader state, Caller caller, Inode entry) {
    boolean owner = entry.ownership().uid() == caller.uid();
    boolean hosts = owner && entry.isDirectory();
    if ((memberships.isEmpty() && entry.sharing().grants().isEmpty() && !hosts)
        || caller.scope().isPrivileged()) {
      return NONE;
    }
    boolean isPrivate = Privacy.isPrivate(state, entry);
    Share.Grantee self = Share.Grantee.user(caller.uid());
    Set<Membership> next = new LinkedHashSet<>();
    // A snapshot has the shares of its time, although the path to it starts at the present root.
    boolean snapshot =
        entry.id().number() == InodeId.ROOT.number()
            && entry.id().view() != InodeId.SNAPSHOT_DIRECTORY_VIEW;
    if (!isPrivate && !snapshot) {
      memberships.forEach(it -> it.at(entry).ifPresent(next::add));
    }
    if (!owner && !next.isEmpty()) {
      List<Share> pending = UnconvertedEntries.pendingShares(state, entry);
      next.removeIf(it -> !pending.isEmpty() && it.awaits(pending));
    }
    for (Grant grant : caller.active(entry.sharing().grants())) {
      int sponsor =
          grant.authority() == Share.Authority.ADMINISTRATOR ? ADMINISTRATOR : grant.grantor();
      if (owner) {
        next.add(new Membership(self, Permissions.ALL, sponsor, 0, true));
      } else if (caller.is(grant.grantee()) && (!isPrivate || grant.opensPrivate())) {
        int bits = Permissions.ALL & ~(grant.writeId() == 0 ? Permissions.WRITE : 0);
        next.add(new Membership(grant.grantee(), bits, sponsor, grant.sinceNanos(), true));
      }
    }
    if (hosts) {
      next.add(new Membership(self, Permissions.ALL, caller.uid(), 0, false));
    }
    return new ShareReach(List.copyOf(next));
  }

  /// Returns whether a share gives permissions on the inode that has this reach. It gives none that
  /// the owner lacks, and an ACL entry for the caller or for its grantee takes its place.
  ///
  /// @param atNanos disregards the shares that were added later
  boolean allows(Caller caller, AccessControl access, int bits, long atNanos) {
    Share.Grantee self = Share.Grantee.user(caller.uid());
    for (Membership it : memberships) {
      if ((it.bits & access.ownership().mode() >> 6 & bits) == bits
          && it.sinceNanos <= atNanos
          && access.acl().stream().noneMatch(e -> self.isNamedBy(e) || it.grantee.isNamedBy(e))) {
        return true;
      }
    }
    return false;
  }

  /// Returns the offer that keeps an entry with this reach as shared as it is when the caller moves
  /// it; empty unless a share lets the caller write to it.
  Optional<Sharing.Offer> offer(Caller caller, AccessControl access) {
    int bits = Permissions.ALL & access.ownership().mode() >> 6;
    return memberships.stream()
        .filter(it -> it.bits == Permissions.ALL)
        .filter(it -> new ShareReach(List.of(it)).allows(caller, access, bits, Long.MAX_VALUE))
        .map(it ->
            it.sponsor == ADMINISTRATOR ? Sharing.Offer.BY_ADMINISTRATOR : Sharing.Offer.BY_OWNER)
        .max(Comparator.naturalOrder());
  }
}
