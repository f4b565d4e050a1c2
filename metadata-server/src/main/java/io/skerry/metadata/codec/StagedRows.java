package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.proto.stored.StagedInodeRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.OptionalLong;

/// Converts the rows of staged files to and from protobuf.
final class StagedRows {
  private StagedRows() {}

  static MessageLite message(StagedInode r) {
    StagedInodeRow.Builder row = StagedInodeRow.newBuilder();
    r.checkpoint().ifPresent(row::setCheckpoint);
    return row.setNamespace(r.namespace())
        .setDirectory(r.destination().directory().value())
        .setUid(r.destination().uid())
        .setName(r.destination().name().value())
        .setInode(r.inode().value())
        .setTag(r.tag())
        .setSession(r.session())
        .setFirstVersion(r.firstVersion())
        .setSuperseded(r.superseded())
        .build();
  }

  static StagedInode staged(StagedInodeRow r) {
    return new StagedInode(
        new StagedInode.Destination(
            r.getNamespace(), new InodeId(r.getDirectory()), r.getUid(), new Name(r.getName())),
        new InodeId(r.getInode()),
        r.getTag(),
        r.getSession(),
        r.getFirstVersion(),
        r.getSuperseded(),
        r.hasCheckpoint() ? OptionalLong.of(r.getCheckpoint()) : OptionalLong.empty());
  }
}
