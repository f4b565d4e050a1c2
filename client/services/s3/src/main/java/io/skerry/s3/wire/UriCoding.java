package io.skerry.s3.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Percent-encoding as Signature Version 4 defines it: everything but `A-Za-z0-9-._~` is escaped.
public final class UriCoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private UriCoding() {}

  public static String encode(String text) {
    return encode(text, false);
  }

  private static String encode(String text, boolean keepSlashes) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte b : text.getBytes(UTF_8)) {
      if (isUnreserved(b) || (keepSlashes && b == '/')) {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(HEX.toHighHexDigit(b)).append(HEX.toLowHexDigit(b));
      }
    }
    return encoded.toString();
  }

  /// Like [#encode], but keeps slashes.
  public static String encodePath(String text) {
    return encode(text, true);
  }

  private static boolean isUnreserved(byte b) {
    return (b >= 'a' && b <= 'z')
        || (b >= 'A' && b <= 'Z')
        || (b >= '0' && b <= '9')
        || b == '-'
        || b == '.'
        || b == '_'
        || b == '~';
  }

  /// Decodes escapes. A plus sign stands for itself.
  ///
  /// @throws S3Exception if an escape is malformed or the result is not UTF-8
  public static String decode(String text) throws S3Exception {
    if (text.indexOf('%') < 0) {
      return text;
    }
    byte[] bytes = text.getBytes(UTF_8);
    int length = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] != '%') {
        bytes[length++] = bytes[i];
      } else if (i + 2 < bytes.length
          && HexFormat.isHexDigit(bytes[i + 1])
          && HexFormat.isHexDigit(bytes[i + 2])) {
        int high = HexFormat.fromHexDigit(bytes[i + 1]);
        bytes[length++] = (byte) (high << 4 | HexFormat.fromHexDigit(bytes[i + 2]));
        i += 2;
      } else {
        throw S3Error.INVALID_URI.because("The URI contains a malformed percent escape.");
      }
    }
    return utf8(bytes, length)
        .orElseThrow(() -> S3Error.INVALID_URI.because("The URI is not valid UTF-8."));
  }

  /// Parses `a=1&b`, in which a plus sign stands for a space. A missing value is empty.
  ///
  /// @throws S3Exception if a name occurs twice
  public static Map<String, String> decodeQuery(String query) throws S3Exception {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String pair : query.replace('+', ' ').split("&", -1)) {
      int equals = pair.indexOf('=');
      String name = decode(equals < 0 ? pair : pair.substring(0, equals));
      String value = equals < 0 ? "" : decode(pair.substring(equals + 1));
      if (!pair.isEmpty() && parameters.put(name, value) != null) {
        throw S3Error.INVALID_ARGUMENT.because("The name '" + name + "' occurs more than once.");
      }
    }
    return parameters;
  }

  /// Decodes the first `length` bytes, or returns empty if they are not valid UTF-8.
  public static Optional<String> utf8(byte[] bytes, int length) {
    try {
      return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, 0, length)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
