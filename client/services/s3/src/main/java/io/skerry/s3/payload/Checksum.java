package io.skerry.s3.payload;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The checksum of an object or part.
///
/// @param value in base64, followed by `-` and the number of parts if it is composite
public record Checksum(ChecksumAlgorithm algorithm, String value) {
  public static final String COMPOSITE = "COMPOSITE";
  public static final String FULL_OBJECT = "FULL_OBJECT";

  private static final Pattern STORED =
      Pattern.compile(
          "(CRC32C?|CRC64NVME|SHA1|SHA256):"
              + "((?:[\\p{Alnum}+/]{4})*[\\p{Alnum}+/]{2}[\\p{Alnum}+/=]=(?:-\\d+)?)");

  static Checksum of(ChecksumAlgorithm algorithm, byte[] digest) {
    return new Checksum(algorithm, Base64.getEncoder().encodeToString(digest));
  }

  /// Returns the checksum in a request's headers.
  ///
  /// @throws S3Exception if there are several
  public static Optional<Checksum> declaredIn(S3Request request) throws S3Exception {
    Optional<Checksum> found = Optional.empty();
    for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
      String value = request.header(algorithm.header());
      if (!value.isEmpty()) {
        if (found.isPresent()) {
          throw S3Error.INVALID_REQUEST.because("A request can have only one checksum.");
        }
        found = Optional.of(new Checksum(algorithm, value));
      }
    }
    return found;
  }

  /// Parses the result of [#stored]. Other text yields empty, since any client can store it.
  public static Optional<Checksum> ofStored(String text) {
    Matcher parts = STORED.matcher(text);
    return parts.matches()
        ? Optional.of(new Checksum(ChecksumAlgorithm.valueOf(parts.group(1)), parts.group(2)))
        : Optional.empty();
  }

  /// Returns the checksum of the concatenated checksums of parts.
  public static Checksum composite(ChecksumAlgorithm algorithm, List<Checksum> parts) {
    ChecksumAlgorithm.Hasher hasher = algorithm.newHasher();
    for (Checksum part : parts) {
      byte[] digest = part.digest();
      hasher.update(digest, 0, digest.length);
    }
    return new Checksum(algorithm, hasher.finish().value + "-" + parts.size());
  }

  /// Returns the form that is stored with the content.
  public String stored() {
    return algorithm + ":" + value;
  }

  public boolean isComposite() {
    return value.indexOf('-') >= 0;
  }

  /// Returns [#COMPOSITE] or [#FULL_OBJECT].
  public String type() {
    return isComposite() ? COMPOSITE : FULL_OBJECT;
  }

  /// Returns the value without the number of parts.
  public String base64() {
    return isComposite() ? value.substring(0, value.indexOf('-')) : value;
  }

  byte[] digest() {
    return Base64.getDecoder().decode(base64());
  }

  /// Compares this computed checksum with the client's, which may omit the number of parts.
  public void verify(Checksum declared) throws S3Exception {
    if (declared.algorithm != algorithm
        || !(declared.value.equals(value) || declared.value.equals(base64()))) {
      throw S3Error.BAD_DIGEST.because(
          "The " + declared.algorithm + " checksum does not match the content.");
    }
  }
}
