package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.proto.stored.IdRangeRow;
import io.skerry.proto.stored.UserGroupRow;
import io.skerry.proto.stored.UserRow;

/// Converts users and user groups to and from protobuf.
final class UserRows {
  private UserRows() {}

  static MessageLite message(User r) {
    return UserRow.newBuilder()
        .setName(r.name())
        .setUid(r.uid())
        .setGid(r.gid())
        .addAllGroups(r.groups())
        .setRevokedAtMillis(r.revokedAtMillis())
        .setLinkDeleted(r.linkDeleted())
        .setLaterNamespacesFrom(r.laterNamespacesFrom())
        .addAllImpersonationRanges(r.impersonatedUids().stream().map(UserRows::range).toList())
        .build();
  }

  static User user(UserRow r) {
    return new User(
        r.getName(),
        r.getUid(),
        r.getGid(),
        r.getGroupsList(),
        r.getRevokedAtMillis(),
        r.getImpersonationRangesList().stream()
            .map(range -> new IdRange(range.getFirst(), range.getLast()))
            .toList(),
        r.getLinkDeleted(),
        r.getLaterNamespacesFrom());
  }

  private static IdRangeRow range(IdRange range) {
    return IdRangeRow.newBuilder().setFirst(range.first()).setLast(range.last()).build();
  }

  static MessageLite message(UserGroup r) {
    return UserGroupRow.newBuilder().setName(r.name()).setGid(r.gid()).build();
  }

  static UserGroup userGroup(UserGroupRow r) {
    return new UserGroup(r.getName(), r.getGid());
  }
}
