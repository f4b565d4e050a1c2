package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;

/// Makes the data of an unlinked file the content of an existing one (ADR 0033).
public record ContentReplacement(Overlay state, long nowNanos) {
  /// Maximum number of old and new extents, together, for which the file keeps its inode ID.
  public static final int MAX_EXTENTS = 20_000;

  /// Maximum number of links that can move to another inode.
  private static final int MAX_LINKS = 1_000;

  /// Moves the data and the key, which fences writers that have the file open.
  ///
  /// @return the file with its old size and version, which the caller must update and store
  public Inode replace(Inode file, Inode data) throws RejectedException {
    List<Extent> extents = state.scan(Extent.of(data.namespace(), data.id()), MAX_EXTENTS + 1);
    boolean fits =
        extents.size() <= MAX_EXTENTS
            && new FileContent(state, file, nowNanos)
                .hasAtMostExtents(MAX_EXTENTS - extents.size());
    return fits ? moveExtents(file, data, extents) : moveLinks(file, data);
  }

  /// Moves the new extents and key into the file, and deletes the other inode.
  private Inode moveExtents(Inode file, Inode data, List<Extent> extents) {
    ChunkReferences.releaseFileKey(state, file.namespace(), file.fileKey());
    new FileContent(state, file, nowNanos).purge(MAX_EXTENTS);
    for (Extent extent : extents) {
      state.delete(extent.key());
      state.put(extent.movedTo(file, extent.offset()));
    }
    new Inodes(state, nowNanos).delete(data);
    Inode rekeyed = file.withFileKey(data.fileKey());
    return rekeyed.withExtras(rekeyed.extras().withKeyExposed(data.extras().keyExposed()));
  }

  /// Gives the file's links and attributes to the other inode, and queues the file for purging.
  private Inode moveLinks(Inode file, Inode data) throws RejectedException {
    if (file.links() > MAX_LINKS
        || !state.scan(Lock.of(file.namespace(), file.id()), 1).isEmpty()) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE,
          "Cannot replace more than "
              + MAX_EXTENTS
              + " extents in a file that is locked or has more than "
              + MAX_LINKS
              + " links");
    }
    new VersionRecorder(state, file.namespace(), nowNanos).keep(file, VersionName.of(file));
    moveLink(new InodeId(file.parent()), new Name(file.extras().name()), data);
    for (LinkName link : state.scan(LinkName.of(file.namespace(), file.id()), MAX_LINKS)) {
      moveLink(link.parent(), link.name(), data);
    }
    ExtendedAttributes.deleteAll(state, data);
    for (ExtendedAttribute row : state.scanAll(ExtendedAttribute.of(file.namespace(), file.id()))) {
      state.put(new ExtendedAttribute(file.namespace(), data.id(), row.name(), row.value()));
    }
    Acls acls = new Acls(state, file.namespace());
    long acl = acls.acquire(Acls.entries(state, file.namespace(), file.extras().acl()));
    acls.release(data.extras().acl());
    Inodes inodes = new Inodes(state, nowNanos);
    inodes.detach(inodes.releaseKey(file).withSharing(Sharing.NONE).withCtime(nowNanos));
    return data.withLinks(file.links())
        .withTimes(file.times())
        .withExtras(
            data.extras()
                .withAcl(acl)
                .withAttributeBytes(file.extras().attributeBytes())
                .withQuota(file.extras().quota()))
        .withSharing(file.sharing());
  }

  private void moveLink(InodeId parent, Name name, Inode data) {
    Dentries entries = new Dentries(state, nowNanos);
    entries.remove(state.get(Dentry.key(data.namespace(), parent, name)).orElseThrow(), data);
    entries.add(state.get(Inode.key(data.namespace(), parent)).orElseThrow(), name, data);
  }
}
