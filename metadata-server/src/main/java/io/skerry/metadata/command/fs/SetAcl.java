package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.LockoutCheck;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Sets an inode's access ACL or a directory's default ACL. Outcome: the inode ID.
///
/// @param entries the complete ACL; an empty list removes it and leaves the permission bits
///   unchanged
public record SetAcl(
    long nowNanos, Caller caller, FileTarget target, boolean isDefault, List<Acl.Entry> entries)
    implements NamespaceCommand {
  public SetAcl {
    entries = List.copyOf(entries);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode inode = new PathWalk(state, caller).resolve(target);
    if (inode.type() == FileType.SYMBOLIC_LINK) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, "Permissions cannot be set on a symbolic link");
    }
    List<Acl.Entry> acl = entries.isEmpty() ? List.of() : AclRules.validate(entries);
    if (isDefault && !inode.isDirectory() && !acl.isEmpty()) {
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED, "only directories can have a default ACL");
    }
    Permissions.requireOwner(caller, inode);
    var lockout = new LockoutCheck(state, caller);
    LockoutCheck.Access before = lockout.access(inode);
    Acls acls = new Acls(state, inode.namespace());
    Inode changed =
        isDefault
            ? withDefault(acls, inode, acl)
            : Trash.withWatermark(
                state, FileKeys.markExposedIfRestricted(inode, withAccess(acls, inode, acl)));
    lockout.requireRestrictable(changed, before);
    state.put(changed.withCtime(nowNanos));
    return Outcome.done(inode.id().value());
  }

  private static Inode withDefault(Acls acls, Inode inode, List<Acl.Entry> acl) {
    long id = acls.acquire(acl);
    acls.release(inode.extras().defaultAcl());
    return inode.withExtras(inode.extras().withDefaultAcl(id));
  }

  private Inode withAccess(Acls acls, Inode inode, List<Acl.Entry> acl) {
    long id = acls.acquire(AclRules.storedEntries(acl));
    acls.release(inode.extras().acl());
    Inode.Ownership ownership = inode.ownership();
    int mode = acl.isEmpty() ? ownership.mode() : AclRules.mode(acl, ownership.mode());
    mode = Permissions.modeForChmod(caller, mode, ownership.gid());
    // Naming a user or group leaves the entry as shared as it is for everybody else.
    boolean named = acl.isEmpty() || acl.stream().anyMatch(it -> it.tag().isNamed());
    return inode
        .withExtras(inode.extras().withAcl(id))
        .withOwnership(
            named && !inode.id().equals(InodeId.ROOT)
                ? ownership.withMode(mode)
                : ownership.withMode(mode).withOrigin(ModeOrigin.CHOSEN));
  }
}
