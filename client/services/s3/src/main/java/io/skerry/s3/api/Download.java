package io.skerry.s3.api;

import io.skerry.client.FileReader;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.ObjectHead;
import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.OpenObject;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.payload.Checksum;
import io.skerry.s3.wire.Dates;
import io.skerry.s3.wire.Exchange;
import io.skerry.s3.wire.HeaderRules;
import io.skerry.s3.wire.Operation;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The response to GetObject or HeadObject.
final class Download {
  private static final int BUFFER_BYTES = 128 << 10;
  private static final int MAX_ATTEMPTS = 5;

  /// Gives a stored page its own origin. It can then use neither the storage nor the cookies of
  /// other buckets and services on the gateway's host.
  private static final String SANDBOX =
      "sandbox allow-downloads allow-forms allow-modals allow-popups allow-scripts";

  /// Types that run no script in the page's origin, and that browsers do not show in a sandbox.
  private static final Pattern PASSIVE_TYPE =
      Pattern.compile("application/pdf|(audio|video)/[\\w.-]+");

  private final S3Request request;
  private final Exchange exchange;
  private final ObjectHead head;
  private final ObjectStatus status;
  private final Map<String, String> headers;
  private final boolean modified;
  private final int partNumber;
  private final Optional<ByteRange> range;

  /// Makes every decision that can fail, before any header of the object is set.
  private Download(Call call, ObjectHead head) throws S3Exception {
    request = call.request();
    exchange = call.exchange();
    this.head = ObjectProperties.requireObject(call, head);
    status = head.status();
    headers = StoredHeaders.parse(head.metadata().headers());
    headers.putIfAbsent("Content-Type", "application/octet-stream");
    for (String name : Operation.RESPONSE_OVERRIDES) {
      if (!request.parameter(name).isEmpty()) {
        HeaderRules.requireValid(name, request.parameter(name));
        headers.put(
            StoredHeaders.responseName(name.substring("response-".length())),
            request.parameter(name));
      }
    }
    modified = Conditions.isModified(request, "", status);
    partNumber =
        request.query().containsKey("partNumber") ? MultipartUploads.partNumber(request) : 0;
    range = modified ? range() : Optional.empty();
  }

  private Optional<ByteRange> range() throws S3Exception {
    String header = request.header("range");
    if (partNumber > 0) {
      if (!header.isEmpty()) {
        throw S3Error.INVALID_REQUEST.because(
            "A request cannot have both a range and a part number.");
      }
      return Optional.of(ByteRange.ofPart(partNumber, head.partSizes(), status.size()));
    }
    try {
      return header.isEmpty() || !Conditions.allowsRange(request, status)
          ? Optional.empty()
          : ByteRange.ofHeader(header, status.size());
    } catch (S3Exception e) {
      exchange.header("Content-Range", "bytes */" + status.size());
      throw e;
    }
  }

  static void head(Call call) throws IOException {
    new Download(call, call.bucket().head(call.key(), call.request().versionId()))
        .send(Optional.empty());
  }

  static void get(Call call) throws IOException {
    Bucket bucket = call.bucket();
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      try (OpenObject object = bucket.open(call.key(), call.request().versionId())) {
        if (new Download(call, object.head()).send(object.content())) {
          return;
        }
      }
    }
    throw Failures.keepsChanging();
  }

  /// Returns false if the content was replaced before anything was sent.
  private boolean send(Optional<FileReader> content) throws IOException {
    ByteRange selected = range.orElseGet(() -> new ByteRange(0, status.size()));
    if (!modified || content.isEmpty() || selected.length() == 0) {
      start(selected);
      exchange.write(true, ByteBuffer.allocate(0));
      return true;
    }
    byte[] buffer = new byte[(int) Math.min(selected.length(), BUFFER_BYTES)];
    long remaining = selected.length();
    try (InputStream in = content.get().stream(selected.offset(), selected.length())) {
      while (remaining > 0) {
        int count = in.readNBytes(buffer, 0, (int) Math.min(remaining, buffer.length));
        if (count == 0) {
          throw new EOFException("the content is shorter than its size");
        }
        if (remaining == selected.length()) {
          start(selected); // only now, so that an unreadable object gets an error response
        }
        remaining -= count;
        exchange.write(remaining == 0, ByteBuffer.wrap(buffer, 0, count));
      }
      return true;
    } catch (SkerryException e) {
      if (remaining == selected.length() && isReplaced(e)) {
        return false;
      }
      throw e;
    }
  }

  /// Returns whether a read failed because the content is no longer that of the open object.
  static boolean isReplaced(SkerryException e) {
    return e.errorCode() == ErrorCode.VERSION_CONFLICT
        || e.errorCode() == ErrorCode.STALE
        || e.errorCode() == ErrorCode.NOT_FOUND;
  }

  private void start(ByteRange selected) {
    ObjectWrites.describe(exchange, status)
        .header(ObjectWrites.VERSION_HEADER, status.versionId())
        .header("Last-Modified", Dates.format(status.modified()));
    if (!modified) {
      exchange
          .header("Cache-Control", headers.getOrDefault("Cache-Control", ""))
          .header("Expires", headers.getOrDefault("Expires", ""));
      exchange.start(304, status.size());
      return;
    }
    headers.forEach(exchange::metadata);
    int tags = Tags.ofStored(head.metadata().tags()).count();
    boolean partial = range.isPresent() && selected.length() > 0;
    exchange
        .header("Accept-Ranges", "bytes")
        .header("Content-Range", partial ? selected.contentRange(status.size()) : "")
        .header("X-Content-Type-Options", "nosniff")
        .header(
            "Content-Security-Policy",
            PASSIVE_TYPE.matcher(headers.getOrDefault("Content-Type", "")).matches() ? "" : SANDBOX)
        .header("x-amz-tagging-count", tags == 0 ? "" : Integer.toString(tags));
    if (partNumber > 0 && !head.partSizes().isEmpty()) {
      exchange.header("x-amz-mp-parts-count", Integer.toString(head.partSizes().size()));
    }
    Checksum.ofStored(status.checksum()).ifPresent(it -> addChecksum(it, selected));
    exchange.start(partial ? 206 : 200, selected.length());
  }

  /// Clients verify the body against the checksum, so it must cover exactly the selected bytes.
  private void addChecksum(Checksum whole, ByteRange selected) {
    if (!request.header("x-amz-checksum-mode").equalsIgnoreCase("ENABLED")) {
      return;
    }
    if (partNumber > 0 && !head.partChecksums().isEmpty()) {
      Checksum.ofStored(head.partChecksums().get(partNumber - 1))
          .ifPresent(it ->
              exchange
                  .header(it.algorithm().header(), it.value())
                  .header("x-amz-checksum-type", whole.type()));
    } else if (selected.length() == status.size()) {
      ObjectWrites.describe(exchange, whole);
    }
  }
}
