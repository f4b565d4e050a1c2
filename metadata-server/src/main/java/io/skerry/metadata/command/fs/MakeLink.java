package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.CarriedSharing;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.MovedTree;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;

/// Creates a hard link. Outcome: the inode ID.
public record MakeLink(long nowNanos, Caller caller, FileTarget existing, FileTarget target)
    implements NamespaceCommand {
  /// Maximum link count, as in ext4.
  public static final int MAX_LINKS = 65_000;

  private static final int SETGID_EXECUTABLE = Permissions.SETGID | 010;

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    existing.requireSameNamespace(target);
    PathWalk walk = new PathWalk(state, caller);
    Inode file = resolveSource(walk);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.ALREADY_EXISTS);
    if (slot.entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    requireSafe(state, file);
    Permissions.require(state, caller, slot.directory(), Permissions.WRITE | Permissions.EXECUTE);
    if (file.isDirectory()) {
      throw notPermitted("Hard links to directories are not allowed; use a symbolic link");
    }
    if (file.links() == 0) {
      return linkUnnamed(state, file, slot);
    }
    if (file.links() >= MAX_LINKS) {
      throw new RejectedException(ErrorCode.TOO_MANY_LINKS);
    }
    Inode linked = file.withLinks(file.links() + 1).withCtime(nowNanos);
    if (file.parent() != 0) {
      var offer =
          new MovedTree(state, caller).link(linked, new InodeId(file.parent()), slot.directory());
      // The other names stay as shared as they are.
      if (file.sharing().offer() == Sharing.Offer.INHERITED
          && !CarriedSharing.isCopiedBy(state, caller, file.namespace())) {
        linked = linked.withSharing(file.sharing().withOffer(offer));
      }
    }
    state.put(linked);
    new Dentries(state, nowNanos).add(slot.directory(), slot.name(), linked);
    new MovedTree(state, caller).recordMover(linked.key());
    return Outcome.done(linked.id().value());
  }

  /// Gives a [CreateUnnamedFile] its first name. Shares apply as if it moved from its directory.
  private Outcome linkUnnamed(Overlay state, Inode file, PathWalk.Slot slot)
      throws RejectedException {
    InodeId origin = new InodeId(file.parent());
    RowKey<StagedInode> staged =
        StagedInode.Destination.unnamed(file.namespace(), origin).key(file.id());
    if (state.get(staged).isEmpty()) {
      throw notFound("The file has been deleted");
    }
    if (FileKeys.isDestroyed(state, file.namespace(), file.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    state.delete(staged);
    var offer = new MovedTree(state, caller).move(file, origin, slot.directory());
    Inode linked =
        new Offers(state, caller)
            .offered(
                file.withSharing(file.sharing().withOffer(offer)).withLinks(1).withCtime(nowNanos),
                slot.directory().id());
    state.put(linked);
    new Dentries(state, nowNanos).add(slot.directory(), slot.name(), linked);
    return Outcome.done(file.id().value());
  }

  /// A new link must not bypass directory permissions, including those of a deleted tree, which may
  /// be restored. In such a tree a recent handle proves nothing, because open handles keep being
  /// renewed.
  private Inode resolveSource(PathWalk walk) throws RejectedException {
    Inode file = walk.resolveToContinueReading(existing);
    Permissions.requireLive(file.id());
    boolean removed =
        existing.names().isEmpty() && file.links() > 0 && !walk.hasReachableLink(file);
    if (removed && !Permissions.isOwnerOrSuperuser(caller, file)) {
      throw new RejectedException(
          ErrorCode.CAPABILITY_REFUSED, "Only the owner may link to a file in a deleted directory");
    }
    return file;
  }

  /// Prevents pinning another user's file without write access, like Linux's
  /// fs.protected_hardlinks.
  private void requireSafe(Overlay state, Inode file) throws RejectedException {
    if (Permissions.isOwnerOrSuperuser(caller, file)) {
      return;
    }
    int mode = file.ownership().mode();
    boolean special =
        file.type() != FileType.REGULAR
            || (mode & Permissions.SETUID) != 0
            || (mode & SETGID_EXECUTABLE) == SETGID_EXECUTABLE;
    if (special
        || !Permissions.isAllowed(state, caller, file, Permissions.READ | Permissions.WRITE)) {
      throw notPermitted(
          "Linking to another user's file requires a regular, non-setuid file and read and write"
              + " permission");
    }
  }
}
