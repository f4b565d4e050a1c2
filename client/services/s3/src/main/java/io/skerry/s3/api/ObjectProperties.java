package io.skerry.s3.api;

import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.wire.Dates;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.List;

/// The tags and attributes of an object.
final class ObjectProperties {
  private static final List<String> ATTRIBUTES =
      List.of("ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize");

  private ObjectProperties() {}

  /// Returns the object or version that a request names.
  static ObjectHead head(Call call) throws IOException {
    ObjectHead head =
        requireObject(call, call.bucket().head(call.key(), call.request().versionId()));
    call.exchange().header(ObjectWrites.VERSION_HEADER, head.status().versionId());
    return head;
  }

  /// Fails for a delete marker.
  static ObjectHead requireObject(Call call, ObjectHead head) throws S3Exception {
    if (!head.status().deleteMarker()) {
      return head;
    }
    call.exchange()
        .header(Deletions.MARKER_HEADER, "true")
        .header(ObjectWrites.VERSION_HEADER, head.status().versionId());
    if (call.request().versionId().isEmpty()) {
      throw Failures.noSuchKey("");
    }
    call.exchange()
        .header("Allow", "DELETE")
        .header("Last-Modified", Dates.format(head.status().modified()));
    throw S3Error.METHOD_NOT_ALLOWED.because("The version is a delete marker.");
  }

  static void getTags(Call call) throws IOException {
    call.exchange().send(Tags.ofStored(head(call).metadata().tags()).toXml());
  }

  static void putTags(Call call, XmlElement document) throws IOException {
    setTags(call, Tags.ofXml(document, Tags.MAX_PER_OBJECT).stored(), 200);
  }

  static void deleteTags(Call call) throws IOException {
    setTags(call, "", 204);
  }

  private static void setTags(Call call, String tags, int success) throws IOException {
    ObjectStatus status = call.bucket().setTags(call.key(), call.request().versionId(), tags);
    call.exchange().header(ObjectWrites.VERSION_HEADER, status.versionId()).send(success);
  }

  static void attributes(Call call) throws IOException {
    List<String> wanted =
        List.of(call.request().header("x-amz-object-attributes").split("\\s*,\\s*", -1));
    if (!ATTRIBUTES.containsAll(wanted)) {
      throw S3Error.INVALID_ARGUMENT.because(
          "x-amz-object-attributes must list some of " + ATTRIBUTES + ".");
    }
    ObjectHead head = head(call);
    ObjectStatus status = head.status();
    if (!Conditions.isModified(call.request(), "", status)) {
      call.exchange().send(304);
      return;
    }
    XmlWriter xml = XmlWriter.document("GetObjectAttributesResponse");
    if (wanted.contains("ETag")) {
      xml.add("ETag", status.etag());
    }
    if (wanted.contains("Checksum")) {
      Checksum.ofStored(status.checksum())
          .ifPresent(it ->
              xml.start("Checksum")
                  .add(it.algorithm().element(), it.value())
                  .add("ChecksumType", it.type())
                  .end());
    }
    if (wanted.contains("ObjectParts") && !head.partSizes().isEmpty()) {
      addParts(xml, call.request(), head);
    }
    if (wanted.contains("StorageClass")) {
      xml.add("StorageClass", Listing.STORAGE_CLASS);
    }
    if (wanted.contains("ObjectSize")) {
      xml.add("ObjectSize", status.size());
    }
    call.exchange().header("Last-Modified", Dates.format(status.modified())).send(xml);
  }

  private static void addParts(XmlWriter xml, S3Request request, ObjectHead head)
      throws S3Exception {
    List<Long> sizes = head.partSizes();
    int limit = Listing.pageSize(request.numericHeader("x-amz-max-parts"));
    int after =
        (int) Math.min(request.numericHeader("x-amz-part-number-marker").orElse(0), sizes.size());
    int last = Math.min(after + limit, sizes.size());
    xml.start("ObjectParts")
        .add("PartsCount", sizes.size())
        .add("PartNumberMarker", after)
        .add("NextPartNumberMarker", last)
        .add("MaxParts", limit)
        .add("IsTruncated", last < sizes.size());
    for (int i = after; i < last; i++) {
      xml.start("Part").add("PartNumber", i + 1L).add("Size", sizes.get(i));
      Checksum.ofStored(head.partChecksums().get(i))
          .ifPresent(it -> xml.add(it.algorithm().element(), it.value()));
      xml.end();
    }
    xml.end();
  }
}
