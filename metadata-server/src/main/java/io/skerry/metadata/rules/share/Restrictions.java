package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What an entry withholds from the members of a share, and passes on to whatever derives from it
/// (ADR 0047).
///
/// @param exclusions named ACL entries without any permission
public record Restrictions(boolean isPrivate, List<Acl.Entry> exclusions) {
  public static final Restrictions NONE = new Restrictions(false, List.of());

  public Restrictions {
    exclusions = exclusions.stream().map(it -> it.limitedTo(0)).distinct().toList();
  }

  public static Restrictions of(StateReader state, Inode inode) {
    boolean isPrivate = Privacy.isPrivate(state, inode);
    int mask = isPrivate ? Permissions.ALL : inode.ownership().mode() >> 3;
    return new Restrictions(
        isPrivate || Privacy.hasBecomePrivate(state, inode),
        acl(state, inode).stream()
            .filter(it -> it.tag().isNamed() && (it.permissions() & mask & Permissions.READ) == 0)
            .toList());
  }

  /// Returns the restrictions of a copy, which is also private if it leaves a private directory of
  /// a share.
  public static Restrictions ofCopy(StateReader state, Inode original, Inode copy) {
    Restrictions own = of(state, original);
    return original.parent() != copy.parent()
            && isWithheld(state, original)
            && !isWithheld(state, copy)
        ? new Restrictions(true, own.exclusions)
        : own;
  }

  private static boolean isWithheld(StateReader state, Inode entry) {
    return entry.parent() != 0
        && ShareCoverage.isWithheld(state, entry.namespace(), new InodeId(entry.parent()));
  }

  private static List<Acl.Entry> acl(StateReader state, Inode inode) {
    return Acls.entries(state, inode.namespace(), inode.extras().acl());
  }

  /// Returns the restrictions of an entry that derives from two sources.
  public Restrictions and(Restrictions other) {
    return new Restrictions(
        isPrivate || other.isPrivate,
        Stream.concat(exclusions.stream(), other.exclusions.stream()).toList());
  }

  /// Returns an inode with these restrictions added to its own. The caller must store it.
  ///
  /// @throws RejectedException NOT_PERMITTED if that would change another user's file
  public Inode applyTo(Overlay state, Caller caller, Inode inode) throws RejectedException {
    Restrictions own = of(state, inode);
    boolean hides = isPrivate && !own.isPrivate;
    boolean excludes = !(own.isPrivate && isPrivate) && !own.exclusions.containsAll(exclusions);
    if (!hides && !excludes) {
      // A mode that a program has merely requested would give way when the file ends a save.
      return isPrivate
              && inode.ownership().origin() == ModeOrigin.REQUESTED
              && Permissions.isOwnerOrSuperuser(caller, inode)
          ? inode.withOwnership(Privacy.restricted(inode.ownership()))
          : inode;
    }
    if (!Permissions.isOwnerOrSuperuser(caller, inode)) {
      throw RejectedException.notPermitted(
          "the source %s, and only %s can restrict this file; choose another name"
              .formatted(
                  hides ? "is private" : "excludes users by its ACL",
                  caller.names().user(inode.ownership().uid())));
    }
    Inode changed = exclusions.isEmpty() ? inode : withExclusions(state, inode);
    return FileKeys.markExposedIfRestricted(
        inode, hides ? changed.withOwnership(Privacy.restricted(inode.ownership())) : changed);
  }

  private Inode withExclusions(Overlay state, Inode inode) throws RejectedException {
    int mode = inode.ownership().mode();
    List<Acl.Entry> entries = new ArrayList<>(AclRules.expand(mode, acl(state, inode)));
    entries.removeIf(it -> it.tag() == Acl.Tag.MASK || exclusions.contains(it.limitedTo(0)));
    entries.addAll(exclusions);
    Acls acls = new Acls(state, inode.namespace());
    long id =
        acls.acquire(
            AclRules.storedEntries(
                AclRules.validate(AclRules.withMask(entries, mode >> 3 & Permissions.ALL))));
    acls.release(inode.extras().acl());
    return inode.withExtras(inode.extras().withAcl(id));
  }
}
