package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.proto.stored.DeleteMarkerRow;
import io.skerry.proto.stored.MultipartUploadRow;
import io.skerry.proto.stored.ObjectAttributesRow;
import io.skerry.proto.stored.ObjectVersionRow;
import io.skerry.proto.stored.PartRunRow;
import io.skerry.proto.stored.UploadPartRow;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Converts the rows and fields that serve S3 clients to and from protobuf.
final class ObjectRows {
  private ObjectRows() {}

  static ObjectAttributesRow message(ObjectAttributes r) {
    var row = ObjectAttributesRow.newBuilder();
    if (!r.version().equals(ObjectVersion.NONE)) {
      row.setVersion(message(r.version()));
    }
    return row.setEtag(r.etag())
        .setChecksum(r.checksum())
        .addAllParts(encodeRuns(r.parts()))
        .setDirectoryKind(r.kind().number())
        .setVersioning(r.versioning().number())
        .build();
  }

  static ObjectAttributes attributes(ObjectAttributesRow r) {
    return new ObjectAttributes(
        r.getEtag(),
        r.getChecksum(),
        decodeRuns(r.getPartsList()),
        r.hasVersion() ? version(r.getVersion()) : ObjectVersion.NONE,
        ObjectAttributes.DirectoryKind.ofNumber(r.getDirectoryKind()),
        ObjectAttributes.Versioning.ofNumber(r.getVersioning()));
  }

  static ObjectVersionRow message(ObjectVersion r) {
    return ObjectVersionRow.newBuilder().setSequence(r.sequence()).setIsNull(r.isNull()).build();
  }

  static ObjectVersion version(ObjectVersionRow r) {
    return new ObjectVersion(r.getSequence(), r.getIsNull());
  }

  private static List<PartRunRow> encodeRuns(List<ObjectAttributes.PartRun> runs) {
    return runs.stream()
        .map(it ->
            PartRunRow.newBuilder()
                .setSize(it.size())
                .setCount(it.count())
                .setChecksum(it.checksum())
                .build())
        .toList();
  }

  private static List<ObjectAttributes.PartRun> decodeRuns(List<PartRunRow> runs) {
    return runs.isEmpty()
        ? List.of()
        : runs.stream()
            .map(it -> new ObjectAttributes.PartRun(it.getSize(), it.getCount(), it.getChecksum()))
            .toList();
  }

  static MessageLite message(DeleteMarker r) {
    return DeleteMarkerRow.newBuilder()
        .setNamespace(r.namespace())
        .setDirectory(r.name().directory().value())
        .setName(r.name().name().value())
        .setVersion(message(r.version()))
        .setUid(r.uid())
        .setCreatedNanos(r.createdNanos())
        .build();
  }

  static DeleteMarker marker(DeleteMarkerRow r) {
    return new DeleteMarker(
        r.getNamespace(),
        new VersionName(new InodeId(r.getDirectory()), new Name(r.getName())),
        version(r.getVersion()),
        r.getUid(),
        r.getCreatedNanos());
  }

  static MessageLite message(MultipartUpload r) {
    var row = MultipartUploadRow.newBuilder();
    r.completion()
        .ifPresent(it ->
            row.getCompletionBuilder()
                .setEtag(it.etag())
                .setChecksum(it.checksum())
                .setInode(it.inode())
                .setOffset(it.offset())
                .addAllParts(encodeRuns(it.parts()))
                .addAllResult(it.result()));
    return row.setNamespace(r.id().namespace())
        .setBucket(r.id().bucket().value())
        .setObjectKey(r.id().objectKey())
        .setNumber(r.id().number())
        .setUid(r.uid())
        .setCreatedNanos(r.createdNanos())
        .setActiveNanos(r.activeNanos())
        .setHeaders(r.metadata().headers())
        .setTags(r.metadata().tags())
        .setChecksumAlgorithm(r.checksumAlgorithm())
        .build();
  }

  static MultipartUpload upload(MultipartUploadRow r) {
    return new MultipartUpload(
        new MultipartUpload.Id(
            r.getNamespace(), new InodeId(r.getBucket()), r.getObjectKey(), r.getNumber()),
        r.getUid(),
        r.getCreatedNanos(),
        r.getActiveNanos(),
        new ObjectMetadata(r.getHeaders(), r.getTags()),
        r.getChecksumAlgorithm(),
        Optional.of(r.getCompletion())
            .filter(_ -> r.hasCompletion())
            .map(it ->
                new MultipartUpload.Completion(
                    it.getEtag(),
                    it.getChecksum(),
                    it.getInode(),
                    it.getOffset(),
                    decodeRuns(it.getPartsList()),
                    it.getResultList())));
  }

  static MessageLite message(UploadPart r) {
    return UploadPartRow.newBuilder()
        .setNamespace(r.namespace())
        .setUpload(r.upload())
        .setNumber(r.number())
        .setInode(r.inode().value())
        .build();
  }

  static UploadPart part(UploadPartRow r) {
    return new UploadPart(
        r.getNamespace(), r.getUpload(), r.getNumber(), new InodeId(r.getInode()));
  }
}
