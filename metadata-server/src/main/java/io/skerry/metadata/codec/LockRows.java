package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.proto.stored.LockFenceRow;
import io.skerry.proto.stored.LockRow;
import io.skerry.proto.types.InodeId;

/// Converts lock rows to and from protobuf.
final class LockRows {
  private LockRows() {}

  static MessageLite message(Lock r) {
    return LockRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setSession(r.owner().session())
        .setKind(r.owner().kind().number())
        .setOwner(r.owner().number())
        .setStart(r.range().start())
        .setEnd(r.range().end())
        .setExclusive(r.exclusive())
        .setFence(r.fence())
        .setFencingToken(r.fencingToken())
        .setPid(r.process())
        .build();
  }

  static MessageLite message(LockFence r) {
    return LockFenceRow.newBuilder()
        .setSession(r.session())
        .setNumber(r.number())
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setLocks(r.locks())
        .build();
  }

  /// @throws IllegalArgumentException if a field has an invalid value
  static Lock lock(LockRow r) {
    return new Lock(
        r.getNamespace(),
        new InodeId(r.getInode()),
        new Lock.Owner(r.getSession(), Lock.Kind.ofNumber(r.getKind()), r.getOwner()),
        new Lock.Range(r.getStart(), r.getEnd()),
        r.getExclusive(),
        r.getFence(),
        r.getFencingToken(),
        r.getPid());
  }

  static LockFence fence(LockFenceRow r) {
    return new LockFence(
        r.getSession(), r.getNumber(), r.getNamespace(), new InodeId(r.getInode()), r.getLocks());
  }
}
