package io.skerry.metadata.command.staging;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.Precondition;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Atomically makes a staged file's data the content of an existing file (ADR 0033). The file also
/// takes the staged file's key, which fences writers that have it open. Outcome: inode ID, version.
///
/// @param mtimeNanos empty uses the current time
/// @param mode new permission bits, which require ownership instead of write permission
/// @param attributes applied last; they also require ownership
public record ReplaceWithStagedFile(
    long nowNanos,
    Caller caller,
    StagedTarget staged,
    FileTarget target,
    Precondition expected,
    OptionalLong mtimeNanos,
    OptionalInt mode,
    Optional<ExactAttributes> attributes)
    implements StagingCommand {
  /// Maximum number of old and new extents, together, for which the file keeps its inode ID.
  public static final int MAX_EXTENTS = 20_000;

  /// Maximum number of links that can move to another inode.
  private static final int MAX_LINKS = 1_000;

  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file =
        FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target.onlyIf(expected)));
    if (target.precondition().isPresent()) {
      target.precondition().get().check(file);
    }
    if (mode.isEmpty() && attributes.isEmpty()) {
      Permissions.require(state, caller, file, Permissions.WRITE);
    }
    if (mtimeNanos.isPresent() || mode.isPresent()) {
      Permissions.requireOwner(caller, file);
    }
    Inode data = staged.resolve(state);
    if (FileKeys.isDestroyed(state, namespace(), data.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    state.delete(staged.key());
    List<Extent> extents = state.scan(Extent.of(namespace(), data.id()), MAX_EXTENTS + 1);
    boolean fits =
        extents.size() <= MAX_EXTENTS
            && new FileContent(state, file, nowNanos)
                .hasAtMostExtents(MAX_EXTENTS - extents.size());
    Inode replaced =
        (fits ? moveExtents(state, file, data, extents) : moveLinks(state, file, data))
            .withOwnership(ownership(file.ownership()))
            .withContent(data.size(), mtimeNanos.orElse(nowNanos), nowNanos);
    state.put(replaced);
    if (attributes.isPresent()) {
      attributes.get().apply(state, caller, replaced, nowNanos);
    }
    return Outcome.done(replaced.id().value(), replaced.version());
  }

  private Inode.Ownership ownership(Inode.Ownership old) {
    return mode.isEmpty()
        ? Permissions.afterWrite(caller, old)
        : new Inode.Ownership(
            old.uid(), old.gid(), Permissions.modeForChmod(caller, mode.getAsInt(), old.gid()));
  }

  /// Moves the staged extents and key into the file, and deletes the staged inode.
  private Inode moveExtents(Overlay state, Inode file, Inode data, List<Extent> extents) {
    ChunkReferences.releaseFileKey(state, namespace(), file.fileKey());
    new FileContent(state, file, nowNanos).purge(MAX_EXTENTS);
    for (Extent extent : extents) {
      state.delete(extent.key());
      state.put(extent.movedTo(file, extent.offset()));
    }
    new Inodes(state, nowNanos).delete(data);
    Inode rekeyed = file.withFileKey(data.fileKey());
    return rekeyed.withExtras(rekeyed.extras().withKeyExposed(data.extras().keyExposed()));
  }

  /// Gives the file's links and attributes to the staged inode, and queues the file for purging.
  private Inode moveLinks(Overlay state, Inode file, Inode data) throws RejectedException {
    if (file.links() > MAX_LINKS || !state.scan(Lock.of(namespace(), file.id()), 1).isEmpty()) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE,
          "Cannot replace more than "
              + MAX_EXTENTS
              + " extents in a file that is locked or has more than "
              + MAX_LINKS
              + " links");
    }
    new VersionRecorder(state, namespace(), nowNanos).keep(file, VersionName.of(file));
    moveLink(state, new InodeId(file.parent()), new Name(file.extras().name()), data);
    for (LinkName link : state.scan(LinkName.of(namespace(), file.id()), MAX_LINKS)) {
      moveLink(state, link.parent(), link.name(), data);
    }
    ExtendedAttributes.deleteAll(state, data);
    for (ExtendedAttribute row : state.scanAll(ExtendedAttribute.of(namespace(), file.id()))) {
      state.put(new ExtendedAttribute(namespace(), data.id(), row.name(), row.value()));
    }
    Acls acls = new Acls(state, namespace());
    long acl = acls.acquire(Acls.entries(state, namespace(), file.extras().acl()));
    acls.release(data.extras().acl());
    Inodes inodes = new Inodes(state, nowNanos);
    inodes.detach(inodes.releaseKey(file).withCtime(nowNanos));
    return data.withLinks(file.links())
        .withTimes(file.times())
        .withExtras(
            data.extras()
                .withAcl(acl)
                .withAttributeBytes(file.extras().attributeBytes())
                .withQuota(file.extras().quota()));
  }

  private void moveLink(Overlay state, InodeId parent, Name name, Inode data) {
    Dentries entries = new Dentries(state, nowNanos);
    entries.remove(state.get(Dentry.key(namespace(), parent, name)).orElseThrow(), data);
    entries.add(state.get(Inode.key(namespace(), parent)).orElseThrow(), name, data);
  }
}
