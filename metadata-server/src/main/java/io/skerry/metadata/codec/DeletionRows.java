package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.proto.stored.DeletedAccountRow;
import io.skerry.proto.stored.DeletedNamespaceRow;

/// Converts the records of deleted namespaces and accounts to and from protobuf.
final class DeletionRows {
  private DeletionRows() {}

  static MessageLite encode(DeletedNamespace r) {
    return DeletedNamespaceRow.newBuilder()
        .setId(r.id())
        .setName(r.name())
        .setLastObjectId(r.lastObjectId())
        .build();
  }

  static MessageLite encode(DeletedAccount r) {
    return DeletedAccountRow.newBuilder()
        .setGroup(r.isGroup())
        .setId(r.id())
        .setName(r.name())
        .setRevokedAtMillis(r.revokedAtMillis())
        .build();
  }

  static DeletedNamespace decode(DeletedNamespaceRow r) {
    return new DeletedNamespace(r.getId(), r.getName(), r.getLastObjectId());
  }

  static DeletedAccount decode(DeletedAccountRow r) {
    return new DeletedAccount(r.getGroup(), r.getId(), r.getName(), r.getRevokedAtMillis());
  }
}
