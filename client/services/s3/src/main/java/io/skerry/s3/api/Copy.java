package io.skerry.s3.api;

import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.OpenObject;
import io.skerry.client.s3.Part;
import io.skerry.client.s3.WriteCondition;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.ChecksumAlgorithm;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.UriCoding;
import io.skerry.s3.wire.XmlWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// CopyObject and UploadPartCopy. The gateway reads the data only to compute a checksum that the
/// source lacks.
final class Copy {
  private static final String VERSION_QUERY = "?versionId=";
  private static final int MAX_ATTEMPTS = 5;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Call call;
  private final S3Request request;
  private final Bucket target;
  private final Bucket source;
  private final String sourceKey;
  private final String sourceVersion;
  private final boolean toItself;

  private interface Attempt<T> {
    T copy(OpenObject object) throws IOException;
  }

  Copy(Call call) throws IOException {
    this.call = call;
    request = call.request();
    String header = request.header("x-amz-copy-source");
    int query = header.lastIndexOf(VERSION_QUERY);
    sourceVersion =
        query < 0 ? "" : UriCoding.decode(header.substring(query + VERSION_QUERY.length()));
    var from =
        S3Request.Target.ofPath(UriCoding.decode(query < 0 ? header : header.substring(0, query)));
    if (from.key().isEmpty() || (query >= 0 && sourceVersion.isEmpty())) {
      throw S3Error.INVALID_ARGUMENT.because(
          "The copy source must be BUCKET/KEY or BUCKET/KEY?versionId=ID.");
    }
    if (request.numericHeader("content-length").orElse(0) > 0
        && !request.header("x-amz-content-sha256").startsWith("STREAMING-")) {
      throw S3Error.INVALID_REQUEST.because("A copy request cannot have a body.");
    }
    sourceKey = from.key();
    toItself = from.bucket().equals(request.bucket()) && sourceKey.equals(call.key()) && query < 0;
    target = call.bucket();
    source = call.bucket(call.entry(from.bucket(), "x-amz-source-expected-bucket-owner"));
  }

  void toObject() throws IOException {
    String key = ObjectWrites.newKey(request);
    WriteCondition condition = Conditions.forWrite(request);
    Optional<ChecksumAlgorithm> algorithm =
        ChecksumAlgorithm.parse(request.header("x-amz-checksum-algorithm"));
    if (request.headers().containsKey("x-amz-copy-source-range")) {
      throw S3Error.INVALID_ARGUMENT.because("Only UploadPartCopy supports a range.");
    }
    if (toItself && !replaces("metadata") && !replaces("tagging") && algorithm.isEmpty()) {
      throw S3Error.INVALID_REQUEST.because(
          "A copy of an object to itself must change its metadata.");
    }
    ObjectStatus status =
        withSource(object -> {
          ObjectMetadata metadata = metadata(object.head().metadata());
          ByteRange all = new ByteRange(0, object.head().status().size());
          if (key.endsWith("/")) {
            if (all.length() > 0) {
              throw ObjectWrites.markerWithContent();
            }
            return target.putMarker(key, metadata, condition);
          }
          try (ObjectWriter writer = target.write(key, all.length())) {
            return writer.publish(append(writer, object, all, algorithm), metadata, condition);
          }
        });
    XmlWriter xml =
        XmlWriter.document("CopyObjectResult")
            .add("LastModified", status.modified())
            .add("ETag", Conditions.quote(status.etag()));
    Checksum.ofStored(status.checksum())
        .ifPresent(
            it -> xml.add(it.algorithm().element(), it.value()).add("ChecksumType", it.type()));
    ObjectWrites.describe(call.exchange(), status).send(xml);
  }

  private ObjectMetadata metadata(ObjectMetadata original) throws S3Exception {
    return new ObjectMetadata(
        replaces("metadata") ? StoredHeaders.of(request) : original.headers(),
        replaces("tagging")
            ? Tags.ofHeader(request.header("x-amz-tagging")).stored()
            : original.tags());
  }

  private boolean replaces(String subject) throws S3Exception {
    return switch (request.header("x-amz-" + subject + "-directive")) {
      case "", "COPY" -> false;
      case "REPLACE" -> true;
      default ->
          throw S3Error.INVALID_ARGUMENT.because(
              "The " + subject + " directive must be COPY or REPLACE.");
    };
  }

  void toPart() throws IOException {
    int number = MultipartUploads.partNumber(request);
    Optional<ChecksumAlgorithm> algorithm = MultipartUploads.partAlgorithm(call, target);
    Part part =
        withSource(object -> {
          ByteRange range =
              ByteRange.ofCopy(
                  request.header("x-amz-copy-source-range"), object.head().status().size());
          try (ObjectWriter writer = target.write(call.key(), range.length())) {
            ContentTag tag = append(writer, object, range, algorithm);
            // A part without a checksum of its own must not take the source's composite one.
            return writer.publishPart(
                MultipartUploads.uploadId(call),
                number,
                algorithm.isEmpty() ? new ContentTag(tag.etag(), "") : tag);
          }
        });
    ObjectWrites.encrypted(call.exchange())
        .send(MultipartUploads.describe(XmlWriter.document("CopyPartResult"), part));
  }

  /// Runs a copy, and repeats it if the source changes meanwhile.
  private <T> T withSource(Attempt<T> attempt) throws IOException {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      try (OpenObject object = open()) {
        ObjectStatus status = object.head().status();
        if (status.deleteMarker()) {
          throw sourceVersion.isEmpty()
              ? Failures.noSuchKey("")
              : S3Error.INVALID_REQUEST.because("The copy source is a delete marker.");
        }
        if (!Conditions.isModified(request, "x-amz-copy-source-", status)) {
          throw Failures.preconditionFailed();
        }
        call.exchange().header("x-amz-copy-source-version-id", status.versionId());
        try {
          return call.keepAlive(() -> attempt.copy(object));
        } catch (SkerryException e) {
          if (!Download.isReplaced(e) || !hasChanged(status, e)) {
            throw e;
          }
        }
      }
    }
    throw Failures.keepsChanging();
  }

  /// Distinguishes a change of the source from a failed condition or a missing target.
  private boolean hasChanged(ObjectStatus opened, SkerryException failure) throws IOException {
    if (failure.errorCode() == ErrorCode.VERSION_CONFLICT
        && Conditions.forWrite(request).equals(WriteCondition.NONE)) {
      return true;
    }
    try (OpenObject current = open()) {
      return !current.head().status().equals(opened);
    }
  }

  private OpenObject open() throws IOException {
    try {
      return source.open(sourceKey, sourceVersion);
    } catch (SkerryException e) {
      throw e.errorCode() == ErrorCode.NOT_FOUND ? Failures.noSuchKey(sourceVersion) : e;
    }
  }

  /// Appends a range, and returns those digests of the source that still apply.
  private ContentTag append(
      ObjectWriter writer,
      OpenObject object,
      ByteRange range,
      Optional<ChecksumAlgorithm> algorithm)
      throws IOException {
    if (object.content().isPresent()) {
      String copy = target.directory() + '/' + call.key();
      writer.restrict(
          new CopiedRestrictions(call.files(), source.directory(), target.directory(), copy)
              .prepare(sourceKey, object));
    }
    if (range.length() > 0) {
      writer.copy(object, range.offset(), range.length());
    }
    ObjectHead head = object.head();
    boolean whole = range.length() == head.status().size();
    Optional<Checksum> checksum = Checksum.ofStored(whole ? head.status().checksum() : "");
    if (algorithm.isPresent()
        && checksum
            .filter(it -> it.algorithm() == algorithm.get() && !it.isComposite())
            .isEmpty()) {
      checksum = Optional.of(compute(algorithm.get(), object, range));
    }
    return new ContentTag(
        whole && !head.derivedEtag() ? head.status().etag() : "",
        checksum.map(Checksum::stored).orElse(""));
  }

  private static Checksum compute(ChecksumAlgorithm algorithm, OpenObject object, ByteRange range)
      throws IOException {
    ChecksumAlgorithm.Hasher hasher = algorithm.newHasher();
    if (range.length() > 0) {
      try (InputStream in = object.content().orElseThrow().stream(range.offset(), range.length())) {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
          hasher.update(buffer, 0, count);
        }
      }
    }
    return hasher.finish();
  }
}
