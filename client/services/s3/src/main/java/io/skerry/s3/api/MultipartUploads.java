package io.skerry.s3.api;

import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.Upload;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.ChecksumAlgorithm;
import io.skerry.s3.payload.Payload;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.util.Optional;

/// The multipart operations, apart from [Completion] and [Copy].
final class MultipartUploads {
  static final int MAX_PARTS = 10_000;

  private MultipartUploads() {}

  static void create(Call call) throws IOException {
    S3Request request = call.request();
    if (request.key().endsWith("/")) {
      throw ObjectWrites.markerWithContent();
    }
    Optional<UploadChecksum> checksum = UploadChecksum.requested(request);
    Upload upload =
        call.bucket()
            .createUpload(
                ObjectWrites.newKey(request),
                StoredHeaders.metadata(request),
                checksum.map(UploadChecksum::stored).orElse(""));
    checksum.ifPresent(it ->
        call.exchange()
            .header("x-amz-checksum-algorithm", it.algorithm().name())
            .header("x-amz-checksum-type", it.type()));
    ObjectWrites.encrypted(call.exchange())
        .send(
            XmlWriter.document("InitiateMultipartUploadResult")
                .add("Bucket", request.bucket())
                .add("Key", call.key())
                .add("UploadId", upload.id()));
  }

  static void uploadPart(Call call) throws IOException {
    int number = partNumber(call.request());
    Payload payload = ObjectWrites.sizedPayload(call);
    Bucket bucket = call.bucket();
    Optional<ChecksumAlgorithm> algorithm = partAlgorithm(call, bucket);
    try (ObjectWriter writer = bucket.write(call.key(), payload.length())) {
      Payload.Digests digests = payload.transferTo(writer::write, algorithm);
      Part part = writer.publishPart(uploadId(call), number, ObjectWrites.tag(digests));
      digests
          .checksum()
          .ifPresent(it -> call.exchange().header(it.algorithm().header(), it.value()));
      ObjectWrites.encrypted(call.exchange())
          .header("ETag", Conditions.quote(part.etag()))
          .send(200);
    }
  }

  /// Checks that the upload accepts parts, and returns the checksum that each must have.
  static Optional<ChecksumAlgorithm> partAlgorithm(Call call, Bucket bucket) throws IOException {
    return UploadChecksum.of(openParts(call, bucket, 0, 0).upload()).map(UploadChecksum::algorithm);
  }

  private static Bucket.Parts openParts(Call call, Bucket bucket, int after, int limit)
      throws IOException {
    Bucket.Parts parts = bucket.listParts(call.key(), uploadId(call), after, limit);
    if (parts.completing()) {
      throw S3Error.NO_SUCH_UPLOAD.because("The upload has been completed.");
    }
    return parts;
  }

  static void listParts(Call call) throws IOException {
    S3Request request = call.request();
    int after = (int) Math.min(request.numericParameter("part-number-marker").orElse(0), MAX_PARTS);
    int limit = Listing.pageSize(request.numericParameter("max-parts"));
    Bucket.Parts page = openParts(call, call.bucket(), after, limit);
    XmlWriter xml =
        XmlWriter.document("ListPartsResult")
            .add("Bucket", request.bucket())
            .add("Key", call.key());
    describe(xml, page.upload())
        .add("PartNumberMarker", after)
        .add(
            "NextPartNumberMarker",
            page.parts().isEmpty() ? after : page.parts().getLast().number())
        .add("MaxParts", limit)
        .add("IsTruncated", page.truncated() && limit > 0);
    for (Part part : page.parts()) {
      describe(xml.start("Part").add("PartNumber", part.number()).add("Size", part.size()), part)
          .end();
    }
    call.exchange().send(xml);
  }

  static void abort(Call call) throws IOException {
    call.bucket().abortUpload(call.key(), uploadId(call));
    call.exchange().send(204);
  }

  static XmlWriter describe(XmlWriter xml, Upload upload) throws S3Exception {
    xml.add("UploadId", upload.id())
        .addUser("Initiator", upload.owner())
        .addUser("Owner", upload.owner())
        .add("StorageClass", Listing.STORAGE_CLASS);
    UploadChecksum.of(upload)
        .ifPresent(it ->
            xml.add("ChecksumAlgorithm", it.algorithm().name()).add("ChecksumType", it.type()));
    return xml;
  }

  static XmlWriter describe(XmlWriter xml, Part part) {
    xml.add("LastModified", part.modified()).add("ETag", Conditions.quote(part.etag()));
    Checksum.ofStored(part.checksum())
        .ifPresent(it -> xml.add(it.algorithm().element(), it.value()));
    return xml;
  }

  static String uploadId(Call call) {
    return call.request().parameter("uploadId");
  }

  static int partNumber(S3Request request) throws S3Exception {
    return partNumber(request.parameter("partNumber"));
  }

  static int partNumber(String text) throws S3Exception {
    long number = S3Request.number("The part number", text);
    if (number < 1 || number > MAX_PARTS) {
      throw S3Error.INVALID_ARGUMENT.because(
          "The part number must be from 1 to " + MAX_PARTS + ".");
    }
    return (int) number;
  }
}
