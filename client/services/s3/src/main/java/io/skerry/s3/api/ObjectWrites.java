package io.skerry.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ContentTag;
import io.skerry.client.s3.ObjectMetadata;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.ObjectWriter;
import io.skerry.client.s3.WriteCondition;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.payload.Payload;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.UriCoding;
import java.io.IOException;
import java.util.Optional;

/// PutObject, and what the other writes share with it.
final class ObjectWrites {
  static final String VERSION_HEADER = "x-amz-version-id";

  private static final int MAX_KEY_BYTES = 1024;

  private ObjectWrites() {}

  static void put(Call call) throws IOException {
    S3Request request = call.request();
    ObjectStatus status =
        store(call.bucket(), request, sizedPayload(call), StoredHeaders.metadata(request));
    Checksum.ofStored(status.checksum()).ifPresent(it -> describe(call.exchange(), it));
    describe(call.exchange(), status).send(200);
  }

  /// Returns the body of an upload. A missing length would otherwise store an empty object.
  static Payload sizedPayload(Call call) throws S3Exception {
    var headers = call.request().sentHeaders();
    if (!headers.containsKey("content-length") && !headers.containsKey("transfer-encoding")) {
      throw S3Error.MISSING_CONTENT_LENGTH.because("An upload needs the header Content-Length.");
    }
    return call.payload();
  }

  /// Writes a payload, and publishes it if it passes verification.
  static ObjectStatus store(
      Bucket bucket, S3Request request, Payload payload, ObjectMetadata metadata)
      throws IOException {
    String key = newKey(request);
    WriteCondition condition = Conditions.forWrite(request);
    if (key.endsWith("/")) {
      payload.transferTo(
          (_, _, _) -> {
            throw markerWithContent();
          },
          Optional.empty());
      return bucket.putMarker(key, metadata, condition);
    }
    try (ObjectWriter writer = bucket.write(key, payload.length())) {
      return writer.publish(
          tag(payload.transferTo(writer::write, Optional.empty())), metadata, condition);
    }
  }

  /// Returns the key of a request that creates an object.
  static String newKey(S3Request request) throws S3Exception {
    if (request.key().getBytes(UTF_8).length > MAX_KEY_BYTES) {
      throw S3Error.KEY_TOO_LONG_ERROR.because("A key has at most " + MAX_KEY_BYTES + " bytes.");
    }
    return request.key();
  }

  static S3Exception markerWithContent() {
    return S3Error.INVALID_ARGUMENT.because(
        "A key that ends in a slash names a directory and cannot have content.");
  }

  static ContentTag tag(Payload.Digests digests) {
    return new ContentTag(digests.md5(), digests.checksum().map(Checksum::stored).orElse(""));
  }

  /// Sets the response headers that identify an object. Amazon S3 does not report that a write has
  /// created the null version.
  static Exchange describe(Exchange exchange, ObjectStatus status) {
    return encrypted(exchange)
        .header("ETag", Conditions.quote(status.etag()))
        .header(
            VERSION_HEADER,
            status.versionId().equals(Bucket.NULL_VERSION) ? "" : status.versionId());
  }

  static void describe(Exchange exchange, Checksum checksum) {
    exchange
        .header(checksum.algorithm().header(), checksum.value())
        .header("x-amz-checksum-type", checksum.type());
  }

  /// Reports SSE-S3, because Skerry encrypts all data.
  static Exchange encrypted(Exchange exchange) {
    return exchange.header("x-amz-server-side-encryption", "AES256");
  }

  /// Returns the URL of the object that a request wrote.
  static String location(Exchange exchange, S3Request request) {
    String bucket = request.target().virtualHost() ? "" : "/" + request.bucket();
    return exchange.origin() + bucket + "/" + UriCoding.encodePath(request.key());
  }
}
