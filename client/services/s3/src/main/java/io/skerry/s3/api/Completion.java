package io.skerry.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.WriteCondition;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.auth.Hashes;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.ChecksumAlgorithm;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.XmlElement;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// CompleteMultipartUpload.
final class Completion {
  static final String ROOT = "CompleteMultipartUpload";

  private static final long MIN_PART_BYTES = 5 << 20;
  private static final Pattern MD5 = Pattern.compile("\\p{XDigit}{32}");

  private final Call call;
  private final S3Request request;

  /// The parts as the client lists them, without sizes and times.
  private final List<Part> listed = new ArrayList<>();

  Completion(Call call, XmlElement document) throws S3Exception {
    this.call = call;
    request = call.request();
    for (XmlElement element : document.allowOnly("Part").children()) {
      listed.add(part(element));
    }
    if (listed.isEmpty()) {
      throw S3Error.MALFORMED_XML.because("An upload needs at least one part.");
    }
    for (int i = 1; i < listed.size(); i++) {
      if (listed.get(i).number() <= listed.get(i - 1).number()) {
        throw S3Error.INVALID_PART_ORDER.because("The part numbers must ascend.");
      }
    }
  }

  private static Part part(XmlElement element) throws S3Exception {
    String checksum = "";
    for (XmlElement child : element.children()) {
      if (child.name().startsWith("Checksum") && !child.text().isEmpty()) {
        var algorithm = ChecksumAlgorithm.parse(child.name().substring("Checksum".length()));
        checksum = algorithm.map(it -> new Checksum(it, child.text()).stored()).orElse("");
      }
    }
    int number = MultipartUploads.partNumber(element.one("PartNumber").text().trim());
    return new Part(
        number, 0, Instant.EPOCH, Conditions.unquote(element.one("ETag").text()), checksum);
  }

  void run() throws IOException {
    WriteCondition condition = Conditions.forWrite(request);
    Bucket bucket = call.bucket();
    Bucket.Parts stored =
        bucket.listParts(
            call.key(), MultipartUploads.uploadId(call), 0, MultipartUploads.MAX_PARTS);
    // The parts of a repeated completion were verified the first time, and may be gone.
    Optional<Checksum> checksum =
        stored.completing() ? Checksum.ofStored(stored.checksum()) : verify(stored);
    Optional<Checksum> declared = Checksum.declaredIn(request);
    if (declared.isPresent()) {
      checksum
          .orElseThrow(
              () -> S3Error.BAD_DIGEST.because("The upload was completed without a checksum."))
          .verify(declared.get());
    }
    ContentTag tag = new ContentTag(etag(listed), checksum.map(Checksum::stored).orElse(""));
    ObjectStatus status = call.keepAlive(() -> complete(bucket, tag, condition));
    XmlWriter xml = XmlWriter.document("CompleteMultipartUploadResult");
    xml.add("Location", ObjectWrites.location(call.exchange(), request))
        .add("Bucket", request.bucket())
        .add("Key", call.key())
        .add("ETag", Conditions.quote(status.etag()));
    Checksum.ofStored(status.checksum())
        .ifPresent(
            it -> xml.add(it.algorithm().element(), it.value()).add("ChecksumType", it.type()));
    ObjectWrites.describe(call.exchange(), status).send(xml);
  }

  /// Compares the request with the stored parts, and returns the checksum of the object.
  private Optional<Checksum> verify(Bucket.Parts stored) throws S3Exception {
    List<Part> parts = select(stored.parts());
    long size = parts.stream().mapToLong(Part::size).sum();
    if (request.numericHeader("x-amz-mp-object-size").orElse(size) != size) {
      throw S3Error.INVALID_REQUEST.because(
          "The parts total " + size + " bytes, which differs from x-amz-mp-object-size.");
    }
    Optional<Checksum> declared = Checksum.declaredIn(request);
    String type = request.header("x-amz-checksum-type");
    Optional<UploadChecksum> method = UploadChecksum.of(stored.upload());
    if (method.isEmpty() && declared.isPresent()) { // verifiable if every part has a checksum
      boolean full =
          declared.get().algorithm().isCrc()
              && !declared.get().isComposite()
              && !type.equals(Checksum.COMPOSITE);
      method =
          Optional.of(
              new UploadChecksum(
                  declared.get().algorithm(), full ? Checksum.FULL_OBJECT : Checksum.COMPOSITE));
    }
    if (method.isEmpty()) {
      return Optional.empty();
    }
    if (!type.isEmpty() && !type.equals(method.get().type())) {
      throw S3Error.BAD_DIGEST.because(
          "The upload has the checksum type " + method.get().type() + ".");
    }
    return Optional.of(checksum(method.get(), parts));
  }

  private List<Part> select(List<Part> stored) throws S3Exception {
    Map<Integer, Part> byNumber = new HashMap<>();
    stored.forEach(it -> byNumber.put(it.number(), it));
    List<Part> parts = new ArrayList<>();
    for (Part wanted : listed) {
      Part part = byNumber.get(wanted.number());
      if (part == null
          || !part.etag().equals(wanted.etag())
          || !(wanted.checksum().isEmpty() || wanted.checksum().equals(part.checksum()))) {
        throw S3Error.INVALID_PART.because(
            "Part " + wanted.number() + " is missing or has another ETag or checksum.");
      }
      parts.add(part);
    }
    for (Part part : parts.subList(0, parts.size() - 1)) {
      if (part.size() < MIN_PART_BYTES) {
        throw S3Error.ENTITY_TOO_SMALL.because(
            "Part " + part.number() + " is not the last and is smaller than 5 MiB.");
      }
    }
    return parts;
  }

  private static Checksum checksum(UploadChecksum method, List<Part> parts) throws S3Exception {
    ChecksumAlgorithm algorithm = method.algorithm();
    List<Checksum> checksums = new ArrayList<>();
    for (Part part : parts) {
      checksums.add(
          Checksum.ofStored(part.checksum())
              .filter(it -> it.algorithm() == algorithm)
              .orElseThrow(() ->
                  S3Error.INVALID_REQUEST.because(
                      "Part " + part.number() + " has no " + algorithm + " checksum.")));
    }
    if (method.type().equals(Checksum.COMPOSITE)) {
      return Checksum.composite(algorithm, checksums);
    }
    Checksum whole = checksums.getFirst();
    for (int i = 1; i < parts.size(); i++) {
      whole = algorithm.concatenate(whole, checksums.get(i), parts.get(i).size());
    }
    return whole;
  }

  /// Returns the MD5 digest of the parts' digests. A copied part may have another kind of ETag.
  private static String etag(List<Part> parts) {
    MessageDigest md5 = Hashes.digest("MD5");
    for (Part part : parts) {
      md5.update(
          MD5.matcher(part.etag()).matches()
              ? HexFormat.of().parseHex(part.etag())
              : part.etag().getBytes(UTF_8));
    }
    return Hashes.hex(md5.digest()) + "-" + parts.size();
  }

  private ObjectStatus complete(Bucket bucket, ContentTag tag, WriteCondition condition)
      throws IOException {
    try {
      return bucket.completeUpload(
          call.key(), MultipartUploads.uploadId(call), listed, tag, condition);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.INVALID_ARGUMENT) {
        throw S3Error.INVALID_PART.because(e.reason());
      }
      if (e.errorCode() == ErrorCode.VERSION_CONFLICT
          && !condition.ifMatch().isEmpty()
          && isMissing(bucket)) {
        throw Failures.noSuchKey("");
      }
      throw e;
    }
  }

  private boolean isMissing(Bucket bucket) {
    try {
      return bucket.head(call.key(), "").status().deleteMarker();
    } catch (SkerryException e) {
      return e.errorCode() == ErrorCode.NOT_FOUND;
    }
  }
}
