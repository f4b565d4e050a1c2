package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.proto.stored.ActiveMasterKeyRow;
import io.skerry.proto.stored.FileKeyRow;
import io.skerry.proto.stored.MacRotationRow;
import io.skerry.proto.stored.PendingReencryptionRow;
import io.skerry.proto.stored.ReencryptionRow;
import io.skerry.proto.stored.RetiredKeyRow;
import io.skerry.proto.types.InodeId;

/// Converts key rows to and from protobuf.
final class KeyRows {

  private KeyRows() {}

  static MessageLite message(FileKey r) {
    return FileKeyRow.newBuilder()
        .setNamespace(r.namespace())
        .setId(r.id())
        .setWrapped(ByteString.copyFrom(r.wrapped().bytes()))
        .setChunks(r.chunks())
        .setFileExists(r.usedByFile())
        .setKeyVersion(r.wrapped().version())
        .setPrevious(r.previous())
        .build();
  }

  static MessageLite message(Reencryption r) {
    return ReencryptionRow.newBuilder()
        .setNamespace(r.namespace())
        .setLastOldKey(r.lastOldKey())
        .setStartedMillis(r.startedMillis())
        .setScannedInode(r.unscanned().after())
        .setLastInode(r.unscanned().last())
        .setTotalBytes(r.totalBytes())
        .setRewrittenBytes(r.rewrittenBytes())
        .setPendingFiles(r.pendingFiles())
        .setLastBackup(r.lastBackup())
        .build();
  }

  static MessageLite message(PendingReencryption r) {
    return PendingReencryptionRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setOffset(r.offset())
        .setFailure(r.failure())
        .build();
  }

  static MessageLite message(MacRotation r) {
    return MacRotationRow.newBuilder()
        .setPhase(r.phase().number())
        .setSinceMillis(r.sinceMillis())
        .setOverlapMillis(r.overlapMillis())
        .addAllSuccessionProofs(r.successionProofs())
        .build();
  }

  static MessageLite message(RetiredKey r) {
    return RetiredKeyRow.newBuilder()
        .setNamespace(r.namespace())
        .setVersion(r.version())
        .setWrapped(ByteString.copyFrom(r.wrapped()))
        .build();
  }

  static MessageLite message(ActiveMasterKey r) {
    return ActiveMasterKeyRow.newBuilder()
        .setVersion(r.version())
        .setName(r.name())
        .setSinceMillis(r.sinceMillis())
        .build();
  }

  static FileKey fileKey(FileKeyRow r) {
    return new FileKey(
        r.getNamespace(),
        r.getId(),
        new WrappedKey(r.getKeyVersion(), r.getWrapped().toByteArray()),
        r.getChunks(),
        r.getFileExists(),
        r.getPrevious());
  }

  static Reencryption reencryption(ReencryptionRow r) {
    return new Reencryption(
        r.getNamespace(),
        r.getLastOldKey(),
        r.getStartedMillis(),
        new Reencryption.Unscanned(r.getScannedInode(), r.getLastInode()),
        r.getTotalBytes(),
        r.getRewrittenBytes(),
        r.getPendingFiles(),
        r.getLastBackup());
  }

  static PendingReencryption pendingReencryption(PendingReencryptionRow r) {
    return new PendingReencryption(
        r.getNamespace(), new InodeId(r.getInode()), r.getOffset(), r.getFailure());
  }

  static MacRotation macRotation(MacRotationRow r) {
    return new MacRotation(
        MacRotation.Phase.ofNumber(r.getPhase()),
        r.getSinceMillis(),
        r.getOverlapMillis(),
        r.getSuccessionProofsList());
  }

  static RetiredKey retiredKey(RetiredKeyRow r) {
    return new RetiredKey(r.getNamespace(), r.getVersion(), r.getWrapped().toByteArray());
  }

  static ActiveMasterKey masterKey(ActiveMasterKeyRow r) {
    return new ActiveMasterKey(r.getVersion(), r.getName(), r.getSinceMillis());
  }
}
