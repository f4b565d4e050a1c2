package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.proto.stored.DirectoryQuotaRow;
import io.skerry.proto.stored.QuotaScanRow;
import io.skerry.proto.stored.ReservedBytesRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Converts the rows of quotas to and from protobuf.
final class QuotaRows {
  private QuotaRows() {}

  static MessageLite message(DirectoryQuota r) {
    return DirectoryQuotaRow.newBuilder()
        .setNamespace(r.namespace())
        .setDirectory(r.directory().value())
        .setParentQuota(r.outer())
        .setMaxBytes(r.limits().bytes())
        .setMaxInodes(r.limits().inodes())
        .setBytes(r.bytes())
        .setInodes(r.inodes())
        .setTrashCursor(r.trashCursor())
        .setVersionBytes(r.versionBytes())
        .build();
  }

  static MessageLite message(QuotaScan r) {
    return QuotaScanRow.newBuilder()
        .setNamespace(r.namespace())
        .setDirectory(r.directory().value())
        .setAfter(r.after().map(Name::value).orElse(""))
        .build();
  }

  static MessageLite message(ReservedBytes r) {
    return ReservedBytesRow.newBuilder()
        .setNamespace(r.namespace())
        .setScope(r.scope())
        .setSession(r.session())
        .setBytes(r.bytes())
        .setGrowth(r.growth())
        .build();
  }

  static ReservedBytes reserved(ReservedBytesRow r) {
    return new ReservedBytes(
        r.getNamespace(), r.getScope(), r.getSession(), r.getBytes(), r.getGrowth());
  }

  static QuotaScan quotaScan(QuotaScanRow r) {
    return new QuotaScan(
        r.getNamespace(),
        new InodeId(r.getDirectory()),
        Optional.of(r.getAfter()).filter(name -> !name.isEmpty()).map(Name::new));
  }

  static DirectoryQuota quota(DirectoryQuotaRow r) {
    return new DirectoryQuota(
        r.getNamespace(),
        new InodeId(r.getDirectory()),
        r.getParentQuota(),
        new Namespace.Quota(r.getMaxBytes(), r.getMaxInodes()),
        r.getBytes(),
        r.getInodes(),
        r.getTrashCursor(),
        r.getVersionBytes());
  }
}
