package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Appends;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.proto.stored.AclEntryRow;
import io.skerry.proto.stored.AclRow;
import io.skerry.proto.stored.DentryRow;
import io.skerry.proto.stored.DetachedInodeRow;
import io.skerry.proto.stored.ExtendedAttributeRow;
import io.skerry.proto.stored.ExtentRow;
import io.skerry.proto.stored.InodeRow;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;

/// Converts inodes, directory entries, extents, ACLs and extended attributes to and from protobuf.
final class FileRows {
  private FileRows() {}

  static MessageLite message(Inode r) {
    InodeRow.Builder row = InodeRow.newBuilder();
    if (!r.object().equals(ObjectAttributes.NONE)) {
      row.setObject(ObjectRows.message(r.object()));
    }
    if (!r.sharing().equals(Sharing.NONE)) {
      row.setSharing(SharingRows.message(r.sharing()));
    }
    return row.setNamespace(r.namespace())
        .setId(r.id().value())
        .setType(r.type().number())
        .setMode(r.ownership().mode())
        .setModeOrigin(r.ownership().origin().number())
        .setUid(r.ownership().uid())
        .setGid(r.ownership().gid())
        .setSize(r.size())
        .setLinks(r.links())
        .setAtimeNanos(r.times().atimeNanos())
        .setMtimeNanos(r.times().mtimeNanos())
        .setCtimeNanos(r.times().ctimeNanos())
        .setVersion(r.version())
        .setParent(r.parent())
        .setLinkTarget(r.linkTarget())
        .setKey(r.fileKey())
        .setChildren(r.children())
        .setDevice(r.extras().device())
        .setAcl(r.extras().acl())
        .setDefaultAcl(r.extras().defaultAcl())
        .setAttributeBytes(r.extras().attributeBytes())
        .setName(r.extras().name())
        .setTrashWatermark(r.extras().trashWatermark())
        .setQuota(r.extras().quota())
        .setLimitBytes(r.extras().limits().bytes())
        .setLimitInodes(r.extras().limits().inodes())
        .setLayoutVersion(r.extras().layout())
        .setKeyExposed(r.extras().keyExposed())
        .setMovedByOther(r.extras().movedByOther())
        .setAppends(r.extras().appends().span())
        .setVersionBeforeGap(r.extras().appends().beforeGap())
        .setVersionAfterGap(r.extras().appends().afterGap())
        .setHoleBytes(r.extras().holeBytes())
        .setWriterUid(r.extras().lastWrite().uid())
        .setWrittenNanos(r.extras().lastWrite().nanos())
        .setWriterSession(r.extras().lastWrite().session())
        .build();
  }

  static Inode inode(InodeRow r) {
    return new Inode(
        r.getNamespace(),
        new InodeId(r.getId()),
        FileType.ofNumber(r.getType()),
        new Inode.Ownership(
            r.getUid(), r.getGid(), r.getMode(), ModeOrigin.ofNumber(r.getModeOrigin())),
        new Inode.Times(r.getAtimeNanos(), r.getMtimeNanos(), r.getCtimeNanos()),
        r.getSize(),
        r.getLinks(),
        r.getVersion(),
        r.getParent(),
        r.getLinkTarget(),
        r.getKey(),
        r.getChildren(),
        new InodeExtras(
            r.getDevice(),
            r.getAcl(),
            r.getDefaultAcl(),
            r.getAttributeBytes(),
            r.getName(),
            r.getTrashWatermark(),
            r.getQuota(),
            r.getLayoutVersion(),
            r.getKeyExposed(),
            new Appends(r.getAppends(), r.getVersionBeforeGap(), r.getVersionAfterGap()),
            r.getHoleBytes(),
            r.getWrittenNanos() == 0
                ? LastWrite.UNKNOWN
                : new LastWrite(r.getWriterUid(), r.getWrittenNanos(), r.getWriterSession()),
            r.hasObject() ? ObjectRows.attributes(r.getObject()) : ObjectAttributes.NONE,
            r.getLimitBytes() == 0 && r.getLimitInodes() == 0
                ? InodeExtras.Limits.NONE
                : new InodeExtras.Limits(r.getLimitBytes(), r.getLimitInodes()),
            r.hasSharing() ? SharingRows.sharing(r.getSharing()) : Sharing.NONE,
            r.getMovedByOther()));
  }

  static MessageLite message(Dentry r) {
    return DentryRow.newBuilder()
        .setNamespace(r.namespace())
        .setParent(r.parent().value())
        .setName(r.name().value())
        .setChild(r.child().value())
        .setType(r.type().number())
        .build();
  }

  static Dentry dentry(DentryRow r) {
    return new Dentry(
        r.getNamespace(),
        new InodeId(r.getParent()),
        new Name(r.getName()),
        new InodeId(r.getChild()),
        FileType.ofNumber(r.getType()));
  }

  static MessageLite message(DetachedInode r) {
    return DetachedInodeRow.newBuilder()
        .setSequence(r.sequence())
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .build();
  }

  static DetachedInode detached(DetachedInodeRow r) {
    return new DetachedInode(r.getSequence(), r.getNamespace(), new InodeId(r.getInode()));
  }

  static MessageLite message(Extent r) {
    return ExtentRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setOffset(r.offset())
        .setChunkHigh(r.chunk().high())
        .setChunkLow(r.chunk().low())
        .setChunkOffset(r.chunkOffset())
        .setLength(r.length())
        .build();
  }

  static Extent extent(ExtentRow r) {
    return new Extent(
        r.getNamespace(),
        new InodeId(r.getInode()),
        r.getOffset(),
        new ChunkId(r.getChunkHigh(), r.getChunkLow()),
        r.getChunkOffset(),
        r.getLength());
  }

  static MessageLite message(Acl r) {
    return AclRow.newBuilder()
        .setNamespace(r.namespace())
        .setId(r.id())
        .setReferenceCount(r.refCount())
        .addAllEntries(r.entries().stream().map(FileRows::aclEntry).toList())
        .build();
  }

  static Acl acl(AclRow r) {
    List<Acl.Entry> entries = r.getEntriesList().stream().map(FileRows::aclEntry).toList();
    return new Acl(r.getNamespace(), r.getId(), r.getReferenceCount(), entries);
  }

  static AclEntryRow aclEntry(Acl.Entry entry) {
    return AclEntryRow.newBuilder()
        .setTag(entry.tag().number())
        .setId(entry.id())
        .setPermissions(entry.permissions())
        .build();
  }

  static Acl.Entry aclEntry(AclEntryRow entry) {
    return new Acl.Entry(Acl.Tag.ofNumber(entry.getTag()), entry.getId(), entry.getPermissions());
  }

  static MessageLite message(ExtendedAttribute r) {
    return ExtendedAttributeRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setName(r.name())
        .setValue(UnsafeByteOperations.unsafeWrap(r.value()))
        .build();
  }

  static ExtendedAttribute extendedAttribute(ExtendedAttributeRow r) {
    return new ExtendedAttribute(
        r.getNamespace(), new InodeId(r.getInode()), r.getName(), r.getValue().toByteArray());
  }
}
