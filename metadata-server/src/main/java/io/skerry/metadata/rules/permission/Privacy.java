package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// The one rule for privacy (ADR 0047): an entry is private if its owner deliberately gave the
/// owning group and others no permission. Shares and share links above it do not apply to it.
public final class Privacy {
  private static final int GROUP_AND_OTHERS = 077;
  private static final int OTHERS = 07;

  private Privacy() {}

  public static boolean isPrivate(StateReader state, Inode inode) {
    return (inode.ownership().mode() & OTHERS) == 0
        && isPrivate(state, inode, Acls.entries(state, inode.namespace(), inode.extras().acl()));
  }

  private static boolean isPrivate(StateReader state, Inode inode, List<Acl.Entry> acl) {
    return isPrivate(inode.ownership(), acl) && !UnconvertedEntries.isShared(state, inode, acl);
  }

  /// Returns whether a version, or an entry in a snapshot, belongs to one that is private now or
  /// was when it was deleted. What derives from it must then be private too.
  public static boolean hasBecomePrivate(StateReader state, Inode inode) {
    InodeId id = inode.id();
    if (id.isLive()) {
      return false;
    }
    // The number in the ID of a version is its generation.
    Optional<InodeId> original =
        id.view() == InodeId.FILE_VERSION_VIEW
            ? RestorePointLookup.version(state.forHistory(), inode.namespace(), id.number())
                .map(FileVersion::inode)
            : Optional.of(new InodeId(id.number()));
    return original
        .flatMap(it -> HistoryPermissions.present(state, inode.namespace(), it))
        .filter(it -> isPrivate(state.forHistory(), it))
        .isPresent();
  }

  /// Named ACL entries admit their own users and groups, and leave the entry private for the rest.
  static boolean isPrivate(Inode.Ownership ownership, List<Acl.Entry> acl) {
    return ownership.origin() != ModeOrigin.DEFAULT && isOwnerOnly(ownership.mode(), acl);
  }

  /// @param acl the entries stored in addition to the mode
  public static boolean isOwnerOnly(int mode, List<Acl.Entry> acl) {
    int granted = mode & GROUP_AND_OTHERS;
    for (Acl.Entry entry : acl) {
      granted &= entry.tag() == Acl.Tag.OWNING_GROUP ? entry.permissions() << 3 | OTHERS : granted;
    }
    return granted == 0;
  }

  /// Returns the origin of a new inode's mode.
  ///
  /// @param requested the mode that the program asked for
  /// @param umasked whether the umask was applied, instead of a default ACL
  public static ModeOrigin origin(StateReader state, Mode requested, boolean umasked) {
    if (!umasked || (requested.effective() & GROUP_AND_OTHERS) != 0 || !isRecorded(state)) {
      return ModeOrigin.CHOSEN;
    }
    return (requested.bits() & GROUP_AND_OTHERS) == 0 ? ModeOrigin.REQUESTED : ModeOrigin.DEFAULT;
  }

  /// Returns whether the cluster's format level lets inodes store a [ModeOrigin] and [Sharing].
  public static boolean isRecorded(StateReader state) {
    return state.clusterIdentity().formatLevel() >= FormatLevel.RELEASE_0_2;
  }

  /// Returns an ownership that makes its inode private.
  public static Inode.Ownership restricted(Inode.Ownership ownership) {
    return new Inode.Ownership(
        ownership.uid(), ownership.gid(), ownership.mode() & ~GROUP_AND_OTHERS);
  }

  /// Returns whether [#shownMode] depends on where the inode is.
  public static boolean isShownByLocation(Inode inode) {
    return inode.ownership().origin() == ModeOrigin.DEFAULT
        && (inode.ownership().mode() & GROUP_AND_OTHERS) == 0;
  }

  /// Returns the mode that a caller sees. A shared entry never looks owner-only, because `ls -l`
  /// would mislead, and a program that copies the mode would make its copy private.
  public static int shownMode(StateReader state, Caller caller, Inode inode) {
    int mode = inode.ownership().mode();
    boolean shared =
        isShownByLocation(inode)
            && !caller.isMirror()
            && ShareCoverage.of(HistoryView.of(state), inode).isShared();
    return shared ? mode | (mode >> 3 & 050) : mode;
  }

  /// Returns whether the visitor of a share link must not see an inode: it is private, or its ACL
  /// withholds it from somebody, who could otherwise follow the link.
  public static boolean isHiddenFromLinks(StateReader state, Inode inode) {
    List<Acl.Entry> acl = Acls.entries(state, inode.namespace(), inode.extras().acl());
    return isPrivate(state, inode, acl)
        || acl.stream()
            .anyMatch(it -> it.tag().isNamed() && (it.permissions() & Permissions.READ) == 0);
  }
}
