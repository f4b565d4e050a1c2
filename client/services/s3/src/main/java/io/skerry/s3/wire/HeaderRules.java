package io.skerry.s3.wire;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Rejects request headers that ask for something the gateway would not do.
public final class HeaderRules {
  public static final String METADATA_PREFIX = "x-amz-meta-";

  private static final Pattern NAME = Pattern.compile("[a-z0-9!#$%&'*+.^_`|~-]+");

  /// The `x-amz-` headers that are implemented, without that prefix.
  private static final Set<String> IMPLEMENTED =
      Set.of(
          "algorithm",
          "checksum-algorithm",
          "checksum-crc32",
          "checksum-crc32c",
          "checksum-crc64nvme",
          "checksum-mode",
          "checksum-sha1",
          "checksum-sha256",
          "checksum-type",
          "content-sha256",
          "copy-source",
          "copy-source-if-match",
          "copy-source-if-modified-since",
          "copy-source-if-none-match",
          "copy-source-if-unmodified-since",
          "copy-source-range",
          "credential",
          "date",
          "decoded-content-length",
          "expected-bucket-owner",
          "expires",
          "max-parts",
          "metadata-directive",
          "mp-object-size",
          "object-attributes",
          "part-number-marker",
          "sdk-checksum-algorithm",
          "security-token",
          "signature",
          "signedheaders",
          "source-expected-bucket-owner",
          "tagging",
          "tagging-directive",
          "trailer");

  /// Headers that have no effect on Amazon S3 either, unless a bucket uses a feature that the
  /// gateway lacks.
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "api-version",
          "bypass-governance-retention",
          "optional-object-attributes",
          "request-payer",
          "te",
          "user-agent");

  /// Headers with the one value that describes what the gateway always does.
  private static final Map<String, String> FIXED =
      Map.of(
          "acl", "private",
          "bucket-object-lock-enabled", "false",
          "object-ownership", "ObjectWriter",
          "server-side-encryption", "AES256",
          "storage-class", "STANDARD");

  private static final Set<String> CONDITIONS =
      Set.of("if-match", "if-none-match", "if-modified-since", "if-unmodified-since");

  private HeaderRules() {}

  /// Checks every header of a request.
  public static void check(Operation operation, S3Request request) throws S3Exception {
    boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
    for (var header : request.headers().entrySet()) {
      String name = header.getKey();
      if (name.startsWith("x-amz-") && !name.startsWith(METADATA_PREFIX)) {
        checkExtension(name, header.getValue());
      } else if (!reads
          && (name.equals("content-range")
              || (CONDITIONS.contains(name) && !isWriteCondition(operation, name)))) {
        throw S3Error.NOT_IMPLEMENTED.because(
            operation.label() + " does not support the header " + name + ".");
      }
    }
  }

  private static boolean isWriteCondition(Operation operation, String name) {
    return switch (operation) {
      case PUT_OBJECT, COPY_OBJECT, COMPLETE_MULTIPART_UPLOAD -> name.endsWith("-match");
      case DELETE_OBJECT -> name.equals("if-match");
      default -> false;
    };
  }

  private static void checkExtension(String name, String value) throws S3Exception {
    String suffix = name.substring("x-amz-".length());
    if (IMPLEMENTED.contains(suffix) || WITHOUT_EFFECT.contains(suffix)) {
      return;
    }
    String fixed = FIXED.get(suffix);
    if (fixed == null) {
      throw S3Error.NOT_IMPLEMENTED.because("The header " + name + " is not supported.");
    }
    if (!value.isEmpty() && !value.equalsIgnoreCase(fixed)) {
      throw switch (suffix) {
        case "storage-class" ->
            S3Error.INVALID_STORAGE_CLASS.because("The only storage class is STANDARD.");
        default ->
            S3Error.NOT_IMPLEMENTED.because(name + " supports only the value " + fixed + ".");
      };
    }
  }

  /// Returns whether text from another source can be sent as a header.
  ///
  /// @param name in lowercase
  public static boolean isValid(String name, String value) {
    return NAME.matcher(name).matches()
        && value.chars().noneMatch(c -> (c < ' ' && c != '\t') || c == 0x7f);
  }

  /// Like [#isValid], but throws.
  public static void requireValid(String name, String value) throws S3Exception {
    if (!isValid(name, value)) {
      throw S3Error.INVALID_ARGUMENT.because(
          name + " contains characters that a header cannot have.");
    }
  }
}
