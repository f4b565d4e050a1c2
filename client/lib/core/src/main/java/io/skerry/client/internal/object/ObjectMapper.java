package io.skerry.client.internal.object;

import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.Upload;
import io.skerry.client.s3.WriteCondition;
import io.skerry.proto.rpc.ContentTagInfo;
import io.skerry.proto.rpc.HeadObjectReply;
import io.skerry.proto.rpc.ObjectInfo;
import io.skerry.proto.rpc.ObjectMetadataInfo;
import io.skerry.proto.rpc.PartInfo;
import io.skerry.proto.rpc.UploadInfo;
import io.skerry.proto.rpc.WriteConditionInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Converts the messages of `ObjectService`.
final class ObjectMapper {
  private ObjectMapper() {}

  static ObjectStatus status(ObjectInfo object) {
    return new ObjectStatus(
        object.getObjectKey(),
        object.getSize(),
        time(object.getModifiedNanos()),
        object.getEtag(),
        object.getChecksum(),
        object.getOwner(),
        object.getVersionId(),
        object.getLatest(),
        object.getDeleteMarker());
  }

  static ObjectHead head(HeadObjectReply reply) {
    List<Long> sizes = new ArrayList<>();
    List<String> checksums = new ArrayList<>();
    for (var run : reply.getPartsList()) {
      sizes.addAll(Collections.nCopies(run.getCount(), run.getSize()));
      checksums.addAll(Collections.nCopies(run.getCount(), run.getChecksum()));
    }
    var metadata =
        new ObjectMetadata(reply.getMetadata().getHeaders(), reply.getMetadata().getTags());
    return new ObjectHead(
        status(reply.getObject()), metadata, sizes, checksums, reply.getDerivedEtag());
  }

  static Upload upload(UploadInfo upload) {
    return new Upload(
        upload.getObjectKey(),
        upload.getUploadId(),
        upload.getOwner(),
        time(upload.getCreatedNanos()),
        upload.getChecksumAlgorithm());
  }

  static Part part(PartInfo part) {
    return new Part(
        part.getNumber(),
        part.getSize(),
        time(part.getModifiedNanos()),
        part.getEtag(),
        part.getChecksum());
  }

  static ContentTagInfo message(ContentTag tag) {
    return ContentTagInfo.newBuilder().setEtag(tag.etag()).setChecksum(tag.checksum()).build();
  }

  static ObjectMetadataInfo message(ObjectMetadata metadata) {
    return ObjectMetadataInfo.newBuilder()
        .setHeaders(metadata.headers())
        .setTags(metadata.tags())
        .build();
  }

  static WriteConditionInfo message(WriteCondition condition) {
    return WriteConditionInfo.newBuilder()
        .setIfMatch(condition.ifMatch())
        .setIfNoneMatch(condition.ifNoneMatch())
        .build();
  }

  private static Instant time(long nanos) {
    return Instant.EPOCH.plusNanos(nanos);
  }
}
