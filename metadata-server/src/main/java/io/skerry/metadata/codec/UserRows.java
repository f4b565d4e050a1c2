package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.IdRange;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.User;
import io.skerry.proto.stored.IdRangeRow;
import io.skerry.proto.stored.UserRow;

/// Converts user rows to and from protobuf.
final class UserRows {
  private UserRows() {}

  static MessageLite message(User r) {
    return UserRow.newBuilder()
        .setName(r.name())
        .setUid(r.uid())
        .setGid(r.gid())
        .addAllGroups(r.groups())
        .setRevokedAtMillis(r.revokedAtMillis())
        .addAllImpersonationRanges(r.impersonatedUids().stream().map(UserRows::range).toList())
        .build();
  }

  private static IdRangeRow range(IdRange range) {
    return IdRangeRow.newBuilder().setFirst(range.first()).setLast(range.last()).build();
  }

  static Row user(UserRow r) {
    return new User(
        r.getName(),
        r.getUid(),
        r.getGid(),
        r.getGroupsList(),
        r.getRevokedAtMillis(),
        r.getImpersonationRangesList().stream()
            .map(range -> new IdRange(range.getFirst(), range.getLast()))
            .toList());
  }
}
