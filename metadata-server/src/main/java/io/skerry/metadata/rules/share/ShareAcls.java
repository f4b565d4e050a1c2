package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Adds and removes the ACL entries of shares, one inode at a time.
///
/// On another user's inode, the caller passes on only permissions that it has itself. An entry that
/// denies everything is never changed, and raising a mask never widens an unrelated entry.
public final class ShareAcls {
  private static final int READ_EXECUTE = Permissions.READ | Permissions.EXECUTE;

  private final Overlay state;
  private final Caller caller;
  private final long nowNanos;

  public ShareAcls(Overlay state, Caller caller, long nowNanos) {
    this.state = state;
    this.caller = caller;
    this.nowNanos = nowNanos;
  }

  /// The entries to bring up to date.
  ///
  /// @param coverage the shares that apply to the inode
  /// @param grantees whose entries to add, change or remove
  /// @param formerOwners whose entries to remove, unless they are still needed
  /// @param keepMask whether the mask is a deliberate restriction
  public record Update(
      ShareCoverage coverage,
      List<Share.Grantee> grantees,
      List<Integer> formerOwners,
      boolean keepMask) {}

  /// What an update did.
  ///
  /// @param opened whether only the owner had access before
  /// @param restricted whether a grantee has less access than the share provides
  public record Result(boolean changed, boolean opened, boolean restricted) {}

  /// Returns whether an inode's access ACL already belongs to the shares.
  public boolean isMarked(Inode inode, ShareCoverage coverage) {
    return coverage.marks(Acls.entries(state, inode.namespace(), inode.extras().acl()));
  }

  /// Updates the access ACL and, for a directory, the default ACL.
  public Result apply(Inode inode, Update update) {
    if (inode.type() == FileType.SYMBOLIC_LINK) {
      return new Result(false, false, false);
    }
    int mode = inode.ownership().mode();
    List<Acl.Entry> before =
        AclRules.expand(mode, Acls.entries(state, inode.namespace(), inode.extras().acl()));
    List<Acl.Entry> defaults = Acls.entries(state, inode.namespace(), inode.extras().defaultAcl());
    int allowed = delegable(inode);
    int usable = inode.isDirectory() ? Permissions.ALL : (mode >> 6 & Permissions.EXECUTE) | 6;
    List<Acl.Entry> access =
        edit(before, update, allowed & usable, update.keepMask() ? 0 : mode >> 6 & 7);
    if (!update.coverage().isShared()) {
      // Other former owners keep their access to this file.
      access =
          withoutUsers(
              access,
              update.formerOwners().stream().filter(it -> it == inode.ownership().uid()).toList());
    }
    List<Acl.Entry> newDefaults =
        inode.isDirectory() ? editDefaults(defaults, before, update, allowed) : defaults;
    boolean fits = Math.max(access.size(), newDefaults.size()) <= AclRules.MAX_ENTRIES;
    boolean changed = fits && !(access.equals(before) && newDefaults.equals(defaults));
    if (changed) {
      store(inode, access, newDefaults);
    }
    List<Acl.Entry> after = fits ? access : before;
    int required = (mode >> 6 | Permissions.READ) & (inode.isDirectory() ? Permissions.ALL : 6);
    return new Result(
        changed,
        (mode & 077) == 0 && mask(after) != 0,
        update.grantees().stream()
            .anyMatch(it -> !provides(after, it, bits(update.coverage().role(it)) & required)));
  }

  private int delegable(Inode inode) {
    return Permissions.isOwnerOrSuperuser(caller, inode)
        ? Permissions.ALL
        : IntStream.of(Permissions.READ, Permissions.WRITE, Permissions.EXECUTE)
            .filter(bit -> Permissions.grants(state, caller, inode, bit))
            .sum();
  }

  private static int bits(NamespaceRole role) {
    return switch (role) {
      case NONE -> 0;
      case READER -> READ_EXECUTE;
      case WRITER, OWNER -> Permissions.ALL;
    };
  }

  private static boolean provides(List<Acl.Entry> acl, Share.Grantee grantee, int bits) {
    return (find(acl, grantee).orElse(0) & mask(acl) & bits) == bits;
  }

  /// Returns a complete ACL with updated entries.
  ///
  /// @param allowed the permissions that an entry may gain
  /// @param maskLimit the permissions that the mask may gain
  private static List<Acl.Entry> edit(
      List<Acl.Entry> acl, Update update, int allowed, int maskLimit) {
    Map<Share.Grantee, Integer> wanted = new LinkedHashMap<>();
    update.grantees().forEach(it -> wanted.put(it, bits(update.coverage().role(it))));
    for (int owner : update.coverage().owners()) {
      Share.Grantee user = Share.Grantee.user(owner);
      if (!update.keepMask() || wanted.containsKey(user) || find(acl, user).isEmpty()) {
        wanted.put(user, Permissions.ALL);
      }
    }
    List<Acl.Entry> written = new ArrayList<>();
    int mask = mask(acl);
    for (Map.Entry<Share.Grantee, Integer> entry : wanted.entrySet()) {
      Optional<Integer> existing = find(acl, entry.getKey());
      boolean denies = existing.equals(Optional.of(0));
      int bits = denies ? 0 : entry.getValue() & (allowed | existing.orElse(0));
      if (bits != 0 || denies) {
        written.add(new Acl.Entry(entry.getKey().tag(), entry.getKey().id(), bits));
        mask |= bits & allowed & maskLimit;
      }
    }
    int gained = mask & ~mask(acl);
    for (Acl.Entry entry : acl) {
      boolean masked = entry.tag().isNamed() || entry.tag() == Acl.Tag.OWNING_GROUP;
      if (entry.tag() != Acl.Tag.MASK
          && wanted.keySet().stream().noneMatch(it -> it.isNamedBy(entry))) {
        written.add(masked ? entry.limitedTo(~gained) : entry);
      }
    }
    return AclRules.withMask(written, mask);
  }

  private static List<Acl.Entry> editDefaults(
      List<Acl.Entry> defaults, List<Acl.Entry> access, Update update, int allowed) {
    List<Acl.Entry> initial = initialDefaults(access);
    boolean marked = update.coverage().marks(defaults);
    // A default ACL decides about other users' future files, so it needs full access.
    int gain = allowed == Permissions.ALL ? Permissions.ALL : 0;
    List<Acl.Entry> edited =
        edit(defaults.isEmpty() ? initial : defaults, update, gain, marked ? 0 : gain);
    if (!update.coverage().isShared()) {
      edited = withoutUsers(edited, update.formerOwners());
    }
    // Without the share, the umask applies again.
    boolean hadNames = defaults.stream().anyMatch(it -> it.tag().isNamed());
    return edited.equals(initial) && (hadNames || defaults.isEmpty()) ? List.of() : edited;
  }

  /// New entries are as readable for the owning group and for others as their directory.
  private static List<Acl.Entry> initialDefaults(List<Acl.Entry> access) {
    List<Acl.Entry> base = new ArrayList<>();
    for (Acl.Entry entry : access) {
      switch (entry.tag()) {
        case OWNER -> base.add(new Acl.Entry(Acl.Tag.OWNER, 0, Permissions.ALL));
        case OWNING_GROUP -> base.add(entry.limitedTo(mask(access) & READ_EXECUTE));
        case OTHER -> base.add(entry.limitedTo(READ_EXECUTE));
        case USER, GROUP, MASK -> {}
      }
    }
    return base;
  }

  private static List<Acl.Entry> withoutUsers(List<Acl.Entry> acl, List<Integer> uids) {
    List<Acl.Entry> kept =
        acl.stream()
            .filter(it -> it.tag() != Acl.Tag.MASK)
            .filter(
                it -> it.tag() != Acl.Tag.USER || it.permissions() == 0 || !uids.contains(it.id()))
            .toList();
    return AclRules.withMask(kept, mask(acl));
  }

  private static int mask(List<Acl.Entry> acl) {
    return AclRules.mode(acl, 0) >> 3 & 7;
  }

  private static Optional<Integer> find(List<Acl.Entry> acl, Share.Grantee grantee) {
    return acl.stream().filter(grantee::isNamedBy).map(Acl.Entry::permissions).findFirst();
  }

  private void store(Inode inode, List<Acl.Entry> access, List<Acl.Entry> defaults) {
    Acls acls = new Acls(state, inode.namespace());
    InodeExtras extras =
        inode
            .extras()
            .withAcl(acls.acquire(AclRules.storedEntries(access)))
            .withDefaultAcl(acls.acquire(defaults));
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
    Inode.Ownership old = inode.ownership();
    Inode changed =
        inode
            .withExtras(extras)
            .withOwnership(
                new Inode.Ownership(old.uid(), old.gid(), AclRules.mode(access, old.mode())));
    state.put(
        Trash.withWatermark(state, FileKeys.markExposedIfRestricted(inode, changed))
            .withCtime(nowNanos));
  }
}
