package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.QuotaScan;
import io.skerry.metadata.model.Row;
import io.skerry.proto.stored.DirectoryQuotaRow;
import io.skerry.proto.stored.RecountRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Converts directory quota rows to and from protobuf.
final class QuotaRows {
  private QuotaRows() {}

  static MessageLite message(DirectoryQuota r) {
    return DirectoryQuotaRow.newBuilder()
        .setNamespace(r.namespace())
        .setDirectory(r.directory().value())
        .setOuter(r.outer())
        .setBytesMax(r.limits().bytes())
        .setInodesMax(r.limits().inodes())
        .setBytes(r.bytes())
        .setInodes(r.inodes())
        .build();
  }

  static MessageLite message(QuotaScan r) {
    return RecountRow.newBuilder()
        .setNamespace(r.namespace())
        .setDirectory(r.directory().value())
        .setAfter(r.after().map(Name::value).orElse(""))
        .build();
  }

  static Row quotaScan(RecountRow r) {
    return new QuotaScan(
        r.getNamespace(),
        new InodeId(r.getDirectory()),
        Optional.of(r.getAfter()).filter(name -> !name.isEmpty()).map(Name::new));
  }

  static Row quota(DirectoryQuotaRow r) {
    return new DirectoryQuota(
        r.getNamespace(),
        new InodeId(r.getDirectory()),
        r.getOuter(),
        new Namespace.Quota(r.getBytesMax(), r.getInodesMax()),
        r.getBytes(),
        r.getInodes());
  }
}
