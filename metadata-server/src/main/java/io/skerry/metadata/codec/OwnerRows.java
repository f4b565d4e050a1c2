package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.MentionScan;
import io.skerry.metadata.model.account.MentionedId;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.proto.stored.BucketNameRow;
import io.skerry.proto.stored.MentionScanRow;
import io.skerry.proto.stored.MentionedIdRow;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// Encodes the rows that keep IDs and bucket names from passing to other users.
final class OwnerRows {
  private OwnerRows() {}

  static MessageLite message(MentionedId r) {
    return MentionedIdRow.newBuilder()
        .setNamespace(r.namespace())
        .setGroup(r.isGroup())
        .setId(r.id())
        .build();
  }

  static MentionedId mentionedId(MentionedIdRow r) {
    return new MentionedId(r.getNamespace(), r.getGroup(), r.getId());
  }

  static MessageLite message(MentionScan r) {
    MentionScanRow.Builder row = MentionScanRow.newBuilder();
    r.next()
        .ifPresent(it -> row.setTable(it.table().number()).setKey(ByteString.copyFrom(it.bytes())));
    return row.build();
  }

  static MentionScan mentionScan(MentionScanRow r) {
    return new MentionScan(
        r.getTable() == 0
            ? Optional.empty()
            : Optional.of(new RowKey<>(Table.ofNumber(r.getTable()), r.getKey().toByteArray())));
  }

  static MessageLite message(BucketName r) {
    return BucketNameRow.newBuilder()
        .setNamespace(r.namespace())
        .setName(r.name().value())
        .setUid(r.uid())
        .setLink(r.export().link())
        .setPrivileged(r.export().privileged())
        .setDirectoryNamespace(r.export().namespace())
        .setDirectory(r.export().directory())
        .build();
  }

  static BucketName bucketName(BucketNameRow r) {
    return new BucketName(
        r.getNamespace(),
        new Name(r.getName()),
        r.getUid(),
        new BucketName.Export(
            r.getLink(), r.getPrivileged(), r.getDirectoryNamespace(), r.getDirectory()));
  }
}
