package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.proto.stored.AccessControlRow;
import io.skerry.proto.stored.DeletedDentryRow;
import io.skerry.proto.stored.DeletedDirectoryRow;
import io.skerry.proto.stored.DeletedRestorePointRow;
import io.skerry.proto.stored.FileVersionRow;
import io.skerry.proto.stored.HistoryEntryRow;
import io.skerry.proto.stored.InodeRow;
import io.skerry.proto.stored.RestorePointIndexRow;
import io.skerry.proto.stored.SnapshotRow;
import io.skerry.proto.stored.SuccessorRow;
import io.skerry.proto.stored.VersionNameRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Converts restore points and history rows to and from protobuf.
final class HistoryRows {
  private HistoryRows() {}

  static MessageLite message(Snapshot r) {
    return SnapshotRow.newBuilder()
        .setNamespace(r.namespace())
        .setGeneration(r.generation())
        .setView(r.view())
        .setName(r.name().value())
        .setCreatedNanos(r.createdNanos())
        .setCreator(r.creator())
        .setLockedUntilMillis(r.lockedUntilMillis())
        .setSchedule(r.schedule())
        .setLastInode(r.lastInode())
        .addAllLinks(r.links())
        .build();
  }

  static MessageLite message(FileVersion r) {
    FileVersionRow.Builder row = FileVersionRow.newBuilder();
    r.object().map(ObjectRows::message).ifPresent(row::setObject);
    return row.setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setGeneration(r.generation())
        .setAuthor(r.author())
        .setChargedBytes(r.charge().bytes())
        .addAllChargedQuotas(r.charge().quotas())
        .addAllNames(r.names().stream().map(HistoryRows::encodeName).toList())
        .addAllAncestors(r.ancestors().stream().map(HistoryRows::encodeAccess).toList())
        .setCreatedNanos(r.createdNanos())
        .build();
  }

  static MessageLite message(DeletedDirectory r) {
    return DeletedDirectoryRow.newBuilder()
        .setLast((InodeRow) RowFormat.message(r.last()))
        .setVersionsPending(r.versionsPending())
        .build();
  }

  static MessageLite message(Successor r) {
    return SuccessorRow.newBuilder()
        .setNamespace(r.namespace())
        .setOrigin(encodeName(r.origin()))
        .setLocation(encodeName(r.location()))
        .setGeneration(r.generation())
        .setInode(r.holder().id().value())
        .setDirectory(r.holder().isDirectory())
        .setAccess(encodeAccess(r.holder().access()))
        .setDeleted(r.holder().deleted())
        .setIndex(r.isIndex())
        .build();
  }

  static MessageLite message(DeletedDentry r) {
    return DeletedDentryRow.newBuilder()
        .setNamespace(r.namespace())
        .setParent(r.parent())
        .setName(r.name().value())
        .setChild(r.child().value())
        .build();
  }

  static MessageLite message(RestorePointIndex r) {
    return RestorePointIndexRow.newBuilder()
        .setKey(bytes(r.key()))
        .setTargetTable(r.target().table().number())
        .setTargetKey(bytes(r.target()))
        .build();
  }

  static MessageLite message(DeletedRestorePoint r) {
    return DeletedRestorePointRow.newBuilder()
        .setNamespace(r.namespace())
        .setGeneration(r.generation())
        .build();
  }

  static MessageLite message(HistoryRow r) {
    HistoryEntryRow.Builder row = entry(r.original(), r.generation());
    r.value().ifPresent(value -> row.setBody(RowFormat.message(value).toByteString()));
    return row.build();
  }

  static MessageLite message(HistoryIndex r) {
    return entry(r.original(), r.generation()).build();
  }

  private static HistoryEntryRow.Builder entry(RowKey<?> original, long generation) {
    return HistoryEntryRow.newBuilder()
        .setTable(original.table().number())
        .setGeneration(generation)
        .setKey(bytes(original));
  }

  private static ByteString bytes(RowKey<?> key) {
    return UnsafeByteOperations.unsafeWrap(key.bytes());
  }

  static Snapshot snapshot(SnapshotRow r) {
    return new Snapshot(
        r.getNamespace(),
        r.getGeneration(),
        r.getView(),
        new Name(r.getName()),
        r.getCreatedNanos(),
        r.getCreator(),
        r.getLockedUntilMillis(),
        r.getSchedule(),
        r.getLastInode(),
        r.getLinksList());
  }

  private static VersionNameRow encodeName(VersionName name) {
    return VersionNameRow.newBuilder()
        .setDirectory(name.directory().value())
        .setName(name.name().value())
        .build();
  }

  private static VersionName decodeName(VersionNameRow r) {
    return new VersionName(new InodeId(r.getDirectory()), new Name(r.getName()));
  }

  static Successor successor(SuccessorRow r) {
    return new Successor(
        r.getNamespace(),
        decodeName(r.getOrigin()),
        decodeName(r.getLocation()),
        r.getGeneration(),
        new Successor.Holder(
            new InodeId(r.getInode()),
            r.getDirectory(),
            decodeAccess(r.getAccess()),
            r.getDeleted()),
        r.getIndex());
  }

  static DeletedDirectory directory(DeletedDirectoryRow r) {
    Inode last = FileRows.inode(r.getLast());
    return new DeletedDirectory(last, r.getVersionsPending());
  }

  static DeletedDentry dentry(DeletedDentryRow r) {
    return new DeletedDentry(
        r.getNamespace(), r.getParent(), new Name(r.getName()), new InodeId(r.getChild()));
  }

  static FileVersion version(FileVersionRow r) {
    return new FileVersion(
        r.getNamespace(),
        new InodeId(r.getInode()),
        r.getGeneration(),
        r.getNamesList().stream().map(HistoryRows::decodeName).toList(),
        r.getCreatedNanos(),
        r.getAncestorsList().stream().map(HistoryRows::decodeAccess).toList(),
        r.getAuthor(),
        r.hasObject() ? Optional.of(ObjectRows.version(r.getObject())) : Optional.empty(),
        new FileVersion.Charge(r.getChargedBytes(), r.getChargedQuotasList()));
  }

  static RestorePointIndex index(RestorePointIndexRow r) {
    return new RestorePointIndex(
        new RowKey<>(Table.RESTORE_POINT_INDEX, r.getKey().toByteArray()),
        new RowKey<>(Table.ofNumber(r.getTargetTable()), r.getTargetKey().toByteArray()));
  }

  static HistoryIndex index(HistoryEntryRow r) {
    return new HistoryIndex(original(r), r.getGeneration());
  }

  static DeletedRestorePoint deleted(DeletedRestorePointRow r) {
    return new DeletedRestorePoint(r.getNamespace(), r.getGeneration());
  }

  static HistoryRow history(HistoryEntryRow r) throws InvalidProtocolBufferException {
    if (!r.hasBody()) {
      return new HistoryRow(original(r), r.getGeneration(), Optional.empty());
    }
    Row value = RowFormat.row(table(r), ByteBuffer.wrap(r.getBody().toByteArray()));
    return new HistoryRow(value.key(), r.getGeneration(), Optional.of(value));
  }

  private static RowKey<?> original(HistoryEntryRow r) {
    if (r.getKey().size() < Integer.BYTES + Long.BYTES) {
      throw new IllegalArgumentException("the original key is truncated");
    }
    return new RowKey<>(table(r), r.getKey().toByteArray());
  }

  private static Table table(HistoryEntryRow r) {
    Table table = Table.ofNumber(r.getTable());
    if (!table.hasHistory()) {
      throw new IllegalArgumentException(table + " has no history");
    }
    return table;
  }

  private static AccessControlRow encodeAccess(AccessControl r) {
    return AccessControlRow.newBuilder()
        .setUid(r.ownership().uid())
        .setGid(r.ownership().gid())
        .setMode(r.ownership().mode())
        .setModeOrigin(r.ownership().origin().number())
        .addAllAcl(r.acl().stream().map(FileRows::aclEntry).toList())
        .build();
  }

  private static AccessControl decodeAccess(AccessControlRow r) {
    return new AccessControl(
        new Inode.Ownership(
            r.getUid(), r.getGid(), r.getMode(), ModeOrigin.ofNumber(r.getModeOrigin())),
        r.getAclList().stream().map(FileRows::aclEntry).toList());
  }
}
