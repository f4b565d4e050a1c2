package io.skerry.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.s3.ObjectMetadata;
import io.skerry.s3.wire.HeaderRules;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The headers that are stored with an object, as lines of the form `name: value`.
final class StoredHeaders {
  private static final int MAX_BYTES = 8 << 10;

  /// By lowercase name. Some clients expect the usual capitalization.
  private static final Map<String, String> STANDARD =
      Map.of(
          "cache-control", "Cache-Control",
          "content-disposition", "Content-Disposition",
          "content-encoding", "Content-Encoding",
          "content-language", "Content-Language",
          "content-type", "Content-Type",
          "expires", "Expires");

  private StoredHeaders() {}

  /// Returns the headers and tags of an upload.
  static ObjectMetadata metadata(S3Request request) throws S3Exception {
    return new ObjectMetadata(of(request), Tags.ofHeader(request.header("x-amz-tagging")).stored());
  }

  /// Returns the stored form of a request's headers.
  static String of(S3Request request) throws S3Exception {
    StringBuilder text = new StringBuilder();
    for (var header : request.headers().entrySet()) {
      String name = header.getKey();
      String value =
          name.equals("content-encoding") ? withoutFraming(header.getValue()) : header.getValue();
      if (isStored(name) && !(value.isEmpty() && STANDARD.containsKey(name))) {
        HeaderRules.requireValid(name, value);
        text.append(name).append(": ").append(value).append('\n');
      }
    }
    String stored = text.toString();
    if (isTooLarge(stored)) {
      throw S3Error.METADATA_TOO_LARGE.because("The headers of an object can total 8 KiB.");
    }
    return stored;
  }

  private static String withoutFraming(String encodings) {
    return Arrays.stream(encodings.split(",", -1))
        .filter(it -> !it.trim().equalsIgnoreCase("aws-chunked"))
        .collect(Collectors.joining(","))
        .trim();
  }

  /// Returns the headers for a response, in a mutable map. Other clients can store any text, so
  /// this omits everything that [#of] would not have produced.
  static Map<String, String> parse(String stored) {
    Map<String, String> headers = new TreeMap<>();
    for (String line : (isTooLarge(stored) ? "" : stored).split("\n", -1)) {
      int colon = line.indexOf(':');
      String name = line.substring(0, Math.max(colon, 0));
      String value = line.substring(colon + 1).trim();
      if (isStored(name) && HeaderRules.isValid(name, value)) {
        headers.put(responseName(name), value);
      }
    }
    return headers;
  }

  static String responseName(String name) {
    return STANDARD.getOrDefault(name, name);
  }

  /// Returns whether the header with this lowercase name belongs to the object.
  static boolean isStored(String name) {
    return STANDARD.containsKey(name) || name.startsWith(HeaderRules.METADATA_PREFIX);
  }

  private static boolean isTooLarge(String stored) {
    return stored.getBytes(UTF_8).length > MAX_BYTES;
  }
}
