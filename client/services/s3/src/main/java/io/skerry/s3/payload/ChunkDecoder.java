package io.skerry.s3.payload;

import io.skerry.s3.auth.ChunkSignatures;
import io.skerry.s3.auth.Hashes;
import io.skerry.s3.wire.BlockInputStream;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Removes the `aws-chunked` framing from a body, without buffering chunks. The data is therefore
/// authentic and complete only once the stream has reported its end. Not thread-safe.
final class ChunkDecoder extends BlockInputStream {
  private static final int MAX_LINE_BYTES = 256;
  private static final int MAX_TRAILER_BYTES = 1024;
  private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
  private static final Pattern SIGNED_HEADER =
      Pattern.compile("(\\p{XDigit}{1,15});chunk-signature=(\\p{XDigit}{64})\r");
  private static final Pattern UNSIGNED_HEADER = Pattern.compile("(\\p{XDigit}{1,15})()\r");

  private final InputStream in;
  private final Optional<ChunkSignatures> signatures;
  private final String trailerName;
  private final MessageDigest digest = Hashes.digest("SHA-256");
  private long remainingInChunk;
  private String signature = "";
  private String trailerValue = "";
  private boolean ended;

  /// @param signatures empty if the chunks are unsigned
  /// @param trailerName the lowercase name of the required trailer; empty if there must be none
  ChunkDecoder(InputStream in, Optional<ChunkSignatures> signatures, String trailerName) {
    this.in = new BufferedInputStream(in, MAX_LINE_BYTES);
    this.signatures = signatures;
    this.trailerName = trailerName;
  }

  /// Returns the value of the trailer, after the end of the stream.
  String trailerValue() {
    return trailerValue;
  }

  @Override
  protected int readSome(byte[] bytes, int offset, int length) throws IOException {
    if (remainingInChunk == 0 && !ended) {
      startChunk();
    }
    if (ended) {
      return -1;
    }
    int count = in.read(bytes, offset, (int) Math.min(length, remainingInChunk));
    if (count < 0) {
      throw truncated();
    }
    if (signatures.isPresent()) {
      digest.update(bytes, offset, count);
    }
    remainingInChunk -= count;
    if (remainingInChunk == 0) {
      if (!readLine().equals("\r")) {
        throw S3Error.INCOMPLETE_BODY.because("A chunk is longer than its declared size.");
      }
      verifyChunk();
    }
    return count;
  }

  private void startChunk() throws IOException {
    Matcher header = (signatures.isPresent() ? SIGNED_HEADER : UNSIGNED_HEADER).matcher(readLine());
    if (!header.matches()) {
      throw S3Error.INCOMPLETE_BODY.because("A chunk header is malformed.");
    }
    remainingInChunk = Long.parseLong(header.group(1), 16);
    signature = header.group(2);
    if (remainingInChunk == 0) {
      verifyChunk();
      readTrailer();
      ended = true;
    }
  }

  private void verifyChunk() throws S3Exception {
    if (signatures.isPresent()) {
      signatures.get().verifyChunk(digest.digest(), signature);
    }
  }

  /// Clients differ in the line ends and empty lines that they put around trailers.
  private void readTrailer() throws IOException {
    byte[] rest = in.readNBytes(MAX_TRAILER_BYTES);
    Map<String, String> fields = new HashMap<>();
    for (String line : new String(rest, StandardCharsets.ISO_8859_1).split("\r?\n", -1)) {
      int colon = line.indexOf(':');
      if (!line.isEmpty()
          && (colon <= 0
              || fields.put(
                      line.substring(0, colon).toLowerCase(Locale.ROOT),
                      line.substring(colon + 1).trim())
                  != null)) {
        throw malformedTrailer();
      }
    }
    int expected = trailerName.isEmpty() ? 0 : signatures.isPresent() ? 2 : 1;
    trailerValue = fields.getOrDefault(trailerName, "");
    if (rest.length == MAX_TRAILER_BYTES
        || fields.size() != expected
        || (expected > 0 && trailerValue.isEmpty())) {
      throw malformedTrailer();
    }
    if (expected > 0 && signatures.isPresent()) {
      signatures
          .get()
          .verifyTrailer(trailerName, trailerValue, fields.getOrDefault(TRAILER_SIGNATURE, ""));
    }
  }

  /// Returns the text before the next line feed.
  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw truncated();
      }
      if (line.length() == MAX_LINE_BYTES) {
        throw S3Error.INCOMPLETE_BODY.because("The body is not in the aws-chunked encoding.");
      }
      line.append((char) b);
    }
    return line.toString();
  }

  private static S3Exception truncated() {
    return S3Error.INCOMPLETE_BODY.because("The body ends before its last chunk.");
  }

  private static S3Exception malformedTrailer() {
    return S3Error.MALFORMED_TRAILER_ERROR.because(
        "The trailer is malformed or is not the one that x-amz-trailer declares.");
  }
}
