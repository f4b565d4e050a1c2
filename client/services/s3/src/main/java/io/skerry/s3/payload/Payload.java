package io.skerry.s3.payload;

import io.skerry.s3.auth.ChunkSignatures;
import io.skerry.s3.auth.Hashes;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// A request body and everything that the request declares about it. Can be read once.
public final class Payload {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final Pattern SHA256 = Pattern.compile("\\p{XDigit}{64}");
  private static final Pattern MD5 = Pattern.compile("[\\p{Alnum}+/]{22}==");
  private static final String SIGNED = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD";
  private static final String SIGNED_WITH_TRAILER = SIGNED + "-TRAILER";
  private static final String UNSIGNED_WITH_TRAILER = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";

  /// The JavaScript SDK puts this checksum of an empty body into every presigned PUT URL.
  private static final Checksum PLACEHOLDER = new Checksum(ChecksumAlgorithm.CRC32, "AAAAAA==");

  private final InputStream content;
  private final long length;
  private final String sha256;
  private final String md5;
  private final Optional<Checksum> declared;
  private final Optional<ChecksumAlgorithm> algorithm;

  /// Receives content that is not yet verified.
  public interface Sink {
    void write(byte[] bytes, int offset, int length) throws IOException;
  }

  /// The digests of verified content.
  ///
  /// @param md5 hexadecimal
  public record Digests(long length, String md5, Optional<Checksum> checksum) {}

  /// Checks the headers, without reading the body.
  ///
  /// @param checksummed whether `x-amz-checksum-` headers describe this body
  public Payload(
      S3Request request,
      InputStream body,
      Optional<ChunkSignatures> signatures,
      boolean checksummed)
      throws S3Exception {
    String hash = request.header("x-amz-content-sha256");
    String trailer = request.header("x-amz-trailer").toLowerCase(Locale.ROOT);
    if (trailer.isEmpty()
        == (hash.equals(SIGNED_WITH_TRAILER) || hash.equals(UNSIGNED_WITH_TRAILER))) {
      throw S3Error.INVALID_REQUEST.because(
          "x-amz-trailer and x-amz-content-sha256 disagree about a trailer.");
    }
    boolean chunked = hash.startsWith("STREAMING-");
    content = chunked ? decoder(hash, body, signatures, trailer) : body;
    length =
        request
            .numericHeader(chunked ? "x-amz-decoded-content-length" : "content-length")
            .orElse(-1);
    sha256 = chunked ? "" : plainHash(request, hash);
    md5 = request.header("content-md5");
    if (request.headers().containsKey("content-md5") && !MD5.matcher(md5).matches()) {
      throw S3Error.INVALID_DIGEST.because("Content-MD5 must be 16 bytes in base64.");
    }
    boolean inUrl = request.query().containsKey(PLACEHOLDER.algorithm().header());
    declared =
        Checksum.declaredIn(request)
            .filter(it -> checksummed && !(inUrl && it.equals(PLACEHOLDER)));
    algorithm = algorithm(request, trailer, declared);
  }

  private static ChunkDecoder decoder(
      String hash, InputStream body, Optional<ChunkSignatures> signatures, String trailer)
      throws S3Exception {
    if (hash.equals(UNSIGNED_WITH_TRAILER)) {
      return new ChunkDecoder(body, Optional.empty(), trailer);
    }
    if (signatures.isEmpty() || !(hash.equals(SIGNED) || hash.equals(SIGNED_WITH_TRAILER))) {
      throw S3Error.NOT_IMPLEMENTED.because(hash + " is not supported for this signature.");
    }
    return new ChunkDecoder(body, signatures, trailer);
  }

  /// Returns the SHA-256 digest that an unframed body must have, or an empty string.
  private static String plainHash(S3Request request, String hash) throws S3Exception {
    if (request.header("content-encoding").toLowerCase(Locale.ROOT).contains("aws-chunked")
        || request.headers().containsKey("x-amz-decoded-content-length")) {
      throw S3Error.INVALID_REQUEST.because(
          "An aws-chunked body needs a STREAMING- value in x-amz-content-sha256.");
    }
    if (hash.isEmpty() || hash.equals("UNSIGNED-PAYLOAD")) {
      return "";
    }
    if (!SHA256.matcher(hash).matches()) {
      throw S3Error.INVALID_ARGUMENT.because(
          "x-amz-content-sha256 must be a SHA-256 digest, UNSIGNED-PAYLOAD or a STREAMING- value.");
    }
    return hash;
  }

  private static Optional<ChecksumAlgorithm> algorithm(
      S3Request request, String trailer, Optional<Checksum> declared) throws S3Exception {
    Optional<ChecksumAlgorithm> used = declared.map(Checksum::algorithm);
    if (!trailer.isEmpty()) {
      used =
          ChecksumAlgorithm.parse(trailer.substring(trailer.lastIndexOf('-') + 1))
              .filter(it -> it.header().equals(trailer));
      if (used.isEmpty() || declared.isPresent()) {
        throw S3Error.INVALID_REQUEST.because("The trailer must be the request's only checksum.");
      }
    }
    Optional<ChecksumAlgorithm> named =
        ChecksumAlgorithm.parse(request.header("x-amz-sdk-checksum-algorithm"));
    if (used.isPresent() && named.isPresent() && !used.equals(named)) {
      throw S3Error.INVALID_REQUEST.because(
          "x-amz-sdk-checksum-algorithm names another algorithm than the checksum has.");
    }
    return used.isPresent() ? used : named;
  }

  /// Returns the declared length of the content in bytes, or -1.
  public long length() {
    return length;
  }

  /// Passes the content to `sink` and verifies it. The caller must discard it if this fails.
  ///
  /// @param required the algorithm of a checksum that the result must have
  public Digests transferTo(Sink sink, Optional<ChecksumAlgorithm> required) throws IOException {
    if (required.isPresent() && algorithm.isPresent() && !required.equals(algorithm)) {
      throw S3Error.INVALID_REQUEST.because(
          "The upload requires " + required.get() + " checksums, not " + algorithm.get() + ".");
    }
    var hasher = algorithm.or(() -> required).map(ChecksumAlgorithm::newHasher).orElse(null);
    MessageDigest actualMd5 = Hashes.digest("MD5");
    MessageDigest actualSha256 = sha256.isEmpty() ? null : Hashes.digest("SHA-256");
    byte[] buffer = new byte[length < 0 ? BUFFER_BYTES : Math.clamp(length, 1, BUFFER_BYTES)];
    long total = 0;
    for (int count; (count = content.readNBytes(buffer, 0, buffer.length)) > 0; ) {
      total += count;
      if (length >= 0 && total > length) {
        throw S3Error.INCOMPLETE_BODY.because("The body is longer than declared.");
      }
      actualMd5.update(buffer, 0, count);
      if (actualSha256 != null) {
        actualSha256.update(buffer, 0, count);
      }
      if (hasher != null) {
        hasher.update(buffer, 0, count);
      }
      sink.write(buffer, 0, count);
    }
    if (total < length) {
      throw S3Error.INCOMPLETE_BODY.because("The body is shorter than declared.");
    }
    if (actualSha256 != null && !sha256.equalsIgnoreCase(Hashes.hex(actualSha256.digest()))) {
      throw S3Error.X_AMZ_CONTENT_SHA256_MISMATCH.because(
          "x-amz-content-sha256 does not match the content.");
    }
    return verify(
        total,
        actualMd5.digest(),
        Optional.ofNullable(hasher).map(ChecksumAlgorithm.Hasher::finish));
  }

  private Digests verify(long total, byte[] actualMd5, Optional<Checksum> checksum)
      throws S3Exception {
    if (!md5.isEmpty() && !MessageDigest.isEqual(Base64.getDecoder().decode(md5), actualMd5)) {
      throw S3Error.BAD_DIGEST.because("Content-MD5 does not match the content.");
    }
    if (declared.isPresent()) {
      checksum.orElseThrow().verify(declared.get());
    }
    if (content instanceof ChunkDecoder decoder && !decoder.trailerValue().isEmpty()) {
      checksum.orElseThrow().verify(new Checksum(algorithm.orElseThrow(), decoder.trailerValue()));
    }
    return new Digests(total, Hashes.hex(actualMd5), checksum);
  }
}
