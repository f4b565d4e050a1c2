package io.skerry.metadata.rpc.fs;

import com.google.protobuf.ByteString;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.query.object.HeadObject;
import io.skerry.metadata.query.object.KeyRange;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.object.ObjectStatus;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.proto.rpc.ContentTagInfo;
import io.skerry.proto.rpc.HeadObjectReply;
import io.skerry.proto.rpc.ListBucketReply;
import io.skerry.proto.rpc.ListBucketRequest;
import io.skerry.proto.rpc.ObjectInfo;
import io.skerry.proto.rpc.ObjectMetadataInfo;
import io.skerry.proto.rpc.PartInfo;
import io.skerry.proto.rpc.UploadInfo;
import io.skerry.proto.rpc.WriteConditionInfo;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Validates and converts the messages of `ObjectService`. Invalid input throws [RpcException].
final class ObjectMapper {
  private static final int MAX_TAG_CHARACTERS = 128;
  private static final int MAX_METADATA_BYTES = 64 << 10;
  private static final Pattern UPLOAD_ID = Pattern.compile("[0-9a-f]{16}");

  private ObjectMapper() {}

  static ObjectAttributes content(ContentTagInfo tag) {
    return ObjectAttributes.ofContent(
        shortText(tag.getEtag()), shortText(tag.getChecksum()), List.of());
  }

  /// Accepts printable ASCII, because other users' gateways return it in headers.
  static String shortText(String text) {
    if (text.length() > MAX_TAG_CHARACTERS || text.chars().anyMatch(c -> c < ' ' || c > '~')) {
      throw RpcException.invalid(
          "an ETag or checksum is limited to "
              + MAX_TAG_CHARACTERS
              + " printable ASCII characters");
    }
    return text;
  }

  static ObjectMetadata metadata(ObjectMetadataInfo metadata) {
    if (metadata.getSerializedSize() > MAX_METADATA_BYTES) {
      throw new RpcException(
          ErrorCode.TOO_BIG, "an object's metadata is limited to " + MAX_METADATA_BYTES + " bytes");
    }
    return new ObjectMetadata(metadata.getHeaders(), metadata.getTags());
  }

  static WriteCondition condition(WriteConditionInfo condition) {
    return new WriteCondition(condition.getIfMatch(), condition.getIfNoneMatch());
  }

  static KeyRange range(ListBucketRequest request) {
    return KeyRange.of(
        request.getPrefix(),
        request.getDelimiter(),
        request.getStart().toByteArray(),
        request.getLimit());
  }

  /// Returns the number of an upload, or 0, which none has.
  static long upload(String id) {
    return UPLOAD_ID.matcher(id).matches() ? HexFormat.fromHexDigitsToLong(id) : 0;
  }

  static String uploadId(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  static SortedMap<Integer, String> parts(List<PartInfo> parts) {
    SortedMap<Integer, String> etags = new TreeMap<>();
    for (PartInfo part : parts) {
      if (part.getNumber() <= (etags.isEmpty() ? 0 : etags.lastKey())
          || part.getNumber() > UploadPart.MAX_NUMBER) {
        throw RpcException.invalid("part numbers must ascend, from 1 to " + UploadPart.MAX_NUMBER);
      }
      etags.put(part.getNumber(), part.getEtag());
    }
    return etags;
  }

  static ObjectInfo message(ObjectStatus status, RootGroupSnapshot rows) {
    return ObjectInfo.newBuilder()
        .setObjectKey(status.key())
        .setSize(status.size())
        .setModifiedNanos(status.modifiedNanos())
        .setEtag(status.etag())
        .setChecksum(status.checksum())
        .setOwner(rows.accounts().userName(status.uid()))
        .setVersionId(status.versionId())
        .setLatest(status.latest())
        .setDeleteMarker(status.deleteMarker())
        .build();
  }

  static UploadInfo message(MultipartUpload upload, RootGroupSnapshot rows) {
    return UploadInfo.newBuilder()
        .setObjectKey(upload.id().objectKey())
        .setUploadId(uploadId(upload.id().number()))
        .setOwner(rows.accounts().userName(upload.uid()))
        .setCreatedNanos(upload.createdNanos())
        .setChecksumAlgorithm(upload.checksumAlgorithm())
        .build();
  }

  static PartInfo message(int number, Inode part) {
    return PartInfo.newBuilder()
        .setNumber(number)
        .setEtag(ObjectStatus.etag(part))
        .setSize(part.size())
        .setModifiedNanos(part.times().mtimeNanos())
        .setChecksum(part.object().checksum())
        .build();
  }

  static HeadObjectReply.Builder message(HeadObject.Result head, RootGroupSnapshot rows) {
    HeadObjectReply.Builder reply =
        HeadObjectReply.newBuilder().setObject(message(head.status(), rows));
    reply
        .getMetadataBuilder()
        .setHeaders(head.metadata().headers())
        .setTags(head.metadata().tags());
    head.file()
        .ifPresent(file -> {
          reply.setDerivedEtag(file.object().etag().isEmpty());
          reply.setGeneration(
              file.id().view() == InodeId.FILE_VERSION_VIEW ? file.id().number() : 0);
          file.object()
              .parts()
              .forEach(it ->
                  reply
                      .addPartsBuilder()
                      .setSize(it.size())
                      .setCount(it.count())
                      .setChecksum(it.checksum()));
        });
    return reply;
  }

  static ListBucketReply.Builder message(KeyRange.Page<?> page) {
    return ListBucketReply.newBuilder()
        .addAllPrefixes(page.prefixes())
        .setNext(ByteString.copyFrom(page.nextBytes()));
  }
}
