package io.skerry.s3.api;

import io.skerry.s3.payload.Payload;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.UriCoding;
import io.skerry.s3.wire.XmlElement;
import io.skerry.web.ConcurrencyLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;

/// Reads and verifies XML request bodies, within a memory bound. Thread-safe.
final class Documents {
  /// Enough for 10,000 parts or 1,000 keys.
  private static final int MAX_BYTES = 4 << 20;

  private static final int LARGE_BYTES = 64 << 10;
  private static final int MAX_CONCURRENT_LARGE = 8;

  private final ConcurrencyLimit large =
      new ConcurrencyLimit(MAX_CONCURRENT_LARGE, S3Exception::busy);

  XmlElement read(Call call, String root) throws IOException {
    return optional(call, root)
        .orElseThrow(
            () -> S3Error.MALFORMED_XML.because("The request needs a " + root + " document."));
  }

  /// Returns empty if the body is empty.
  Optional<XmlElement> optional(Call call, String root) throws IOException {
    boolean checksummed = !root.equals(Completion.ROOT); // its checksum is that of the object
    Payload payload =
        new Payload(
            call.request(), call.exchange().body(), call.caller().chunkSignatures(), checksummed);
    return payload.length() >= 0 && payload.length() < LARGE_BYTES
        ? parse(payload, root)
        : large.run(() -> parse(payload, root));
  }

  private static Optional<XmlElement> parse(Payload payload, String root) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    payload.transferTo(
        (bytes, offset, length) -> {
          if (body.size() + length > MAX_BYTES) {
            throw S3Error.MAX_MESSAGE_LENGTH_EXCEEDED.because("The document exceeds 4 MiB.");
          }
          body.write(bytes, offset, length);
        },
        Optional.empty());
    String text =
        UriCoding.utf8(body.toByteArray(), body.size())
            .orElseThrow(() -> S3Error.MALFORMED_XML.because("The document must be UTF-8."));
    // .NET clients start with a byte order mark.
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(XmlElement.parse(text.replaceFirst("^\\uFEFF", ""), root));
  }
}
