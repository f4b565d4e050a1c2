package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.permission.UnconvertedEntries;
import io.skerry.metadata.rules.version.EditorNames;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Lets a file keep its shares, links and privacy when a program saves it as a new inode (ADR
/// 0047).
///
/// A program either renames a draft over the file, or moves the file aside and then gives a new one
/// its name. Any other file that takes the name is another file, and gets no share or link.
public record Saves(Overlay state, Caller caller, long nowNanos) {
  /// How long after a file was moved aside a new one counts as its save.
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int MAX_PENDING = 16;

  /// Follows a rename.
  ///
  /// @param replaced the file that had the new name, as it was before
  public void afterRename(
      RowKey<Inode> moved, VersionName from, VersionName to, Optional<Inode> replaced) {
    Inode file = state.get(moved).orElseThrow();
    if (file.type() != FileType.REGULAR || caller.isMirror()) {
      return;
    }
    boolean draft =
        EditorNames.isSaveOf(from.name(), to.name())
            || (file.ownership().origin() == ModeOrigin.REQUESTED
                && EditorNames.isNumberedDraft(from.name()));
    if (from.directory().equals(to.directory()) && EditorNames.isTemporary(to.name())) {
      await(file, from);
    } else if (replaced.isEmpty()) {
      if (draft) {
        complete(file, to);
      }
    } else if (draft) {
      save(file, replaced.get(), to.directory());
    } else {
      keepPrivate(file, replaced.get(), to.directory());
    }
  }

  /// Follows the creation of a file by a program, and returns the file as it is then.
  public Inode afterCreate(Inode file, VersionName name) {
    complete(file, name);
    return state.get(file.key()).orElseThrow();
  }

  /// Follows an upload that has replaced a file. The members keep their access, but the content is
  /// not published: the links have ended with the old inode.
  public void afterUpload(RowKey<Inode> uploaded, Inode replaced, InodeId directory) {
    Inode file = state.get(uploaded).orElseThrow();
    if (file.type() == FileType.REGULAR && !caller.isMirror()) {
      save(file, replaced.withSharing(replaced.sharing().withLinks(List.of())), directory);
    }
  }

  private void await(Inode file, VersionName name) {
    boolean restricted = file.extras().acl() != 0 || Privacy.isPrivate(state, file);
    if (file.sharing().isPublished() || (restricted && isShared(file, name.directory()))) {
      var save = new Sharing.PendingSave(name.name(), file.id(), caller.uid(), nowNanos);
      Inode directory = state.get(Inode.key(file.namespace(), name.directory())).orElseThrow();
      setPending(directory, Stream.concat(Stream.of(save), directory.sharing().saves().stream()));
    }
  }

  private void complete(Inode file, VersionName name) {
    Inode directory = state.get(Inode.key(file.namespace(), name.directory())).orElseThrow();
    List<Sharing.PendingSave> pending = directory.sharing().saves();
    if (pending.isEmpty()) {
      return;
    }
    setPending(directory, pending.stream().filter(it -> !it.name().equals(name.name())));
    pending.stream()
        .filter(it -> it.name().equals(name.name()) && it.uid() == caller.uid() && isRecent(it))
        .findFirst()
        .flatMap(it -> state.get(Inode.key(file.namespace(), it.inode())))
        .filter(it -> it.links() > 0 && !it.id().equals(file.id()))
        .ifPresent(original -> save(file, original, directory.id()));
  }

  private void setPending(Inode directory, Stream<Sharing.PendingSave> saves) {
    var kept = saves.filter(this::isRecent).limit(MAX_PENDING).toList();
    state.put(directory.withSharing(directory.sharing().withSaves(kept)));
  }

  private boolean isRecent(Sharing.PendingSave save) {
    return nowNanos - save.nanos() < WINDOW_NANOS;
  }

  /// Outside shares and links, a rename changes no permissions, as POSIX requires.
  private boolean isShared(Inode original, InodeId directory) {
    return original.sharing().isPublished()
        || ShareCoverage.isGranted(state, original.namespace(), directory);
  }

  /// A user who may not write to the original has only replaced it.
  private void save(Inode draft, Inode original, InodeId directory) {
    if (original.type() != FileType.REGULAR
        || draft.links() != 1
        || draft.sharing().isPublished()
        || !isShared(original, directory)
        || !Permissions.isOwnerOrSuperuser(caller, draft)
        || !(Permissions.isOwnerOrSuperuser(caller, original)
            || Permissions.grants(state, caller, original, Permissions.WRITE))) {
      keepPrivate(draft, original, directory);
      return;
    }
    state
        .get(original.key())
        .ifPresent(it -> state.put(it.withSharing(Sharing.NONE.withOffer(it.sharing().offer()))));
    boolean deliberate =
        draft.ownership().origin() == ModeOrigin.CHOSEN && Privacy.isPrivate(state, draft);
    boolean restricted = original.extras().acl() != 0 || Privacy.isPrivate(state, original);
    Inode saved =
        !deliberate && (restricted || draft.ownership().origin() == ModeOrigin.REQUESTED)
            ? withPermissionsOf(draft, original)
            : draft;
    state.put(
        saved.withSharing(
            saved
                .sharing()
                .withGrants(original.sharing().grants())
                .withLinks(original.sharing().links())));
  }

  /// Whatever replaces one of the caller's private files in a shared directory is private too.
  private void keepPrivate(Inode file, Inode replaced, InodeId directory) {
    if (replaced.type() == FileType.REGULAR
        && replaced.ownership().uid() == caller.uid()
        && file.ownership().uid() == caller.uid()
        && Privacy.isPrivate(state, replaced)
        && ShareCoverage.of(state, file.namespace(), directory).isShared()) {
      state.put(
          FileKeys.markExposedIfRestricted(
              file, file.withOwnership(Privacy.restricted(file.ownership()))));
    }
  }

  private Inode withPermissionsOf(Inode file, Inode original) {
    Acls acls = new Acls(state, file.namespace());
    acls.retain(original.extras().acl());
    acls.release(file.extras().acl());
    Inode.Ownership own = file.ownership();
    Inode.Ownership other = original.ownership();
    ModeOrigin origin =
        other.origin() == ModeOrigin.DEFAULT ? ModeOrigin.DEFAULT : ModeOrigin.CHOSEN;
    // The meaning of an ACL depends on whether its inode has been converted.
    Sharing sharing =
        UnconvertedEntries.contains(state, file) || UnconvertedEntries.contains(state, original)
            ? file.sharing().withOffer(original.sharing().offer())
            : file.sharing();
    return FileKeys.markExposedIfRestricted(
        file,
        file.withOwnership(new Inode.Ownership(own.uid(), own.gid(), other.mode() & 0777, origin))
            .withExtras(file.extras().withAcl(original.extras().acl()))
            .withSharing(sharing));
  }
}
