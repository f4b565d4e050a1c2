package io.skerry.store;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parsed store URL. `toString` returns its canonical form. Error messages do not repeat the
/// input, which may contain a secret.
public sealed interface StoreUrl {
  /// `s3://BUCKET/PREFIX`.
  ///
  /// @param prefix has no leading or trailing slash; may be empty
  record S3(String bucket, String prefix) implements StoreUrl {
    private static final Pattern SYNTAX =
        Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[\\w.=+-]+)*)/*");

    @Override
    public String toString() {
      return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
    }
  }

  /// `file:/DIRECTORY`. The path is taken literally, without percent-decoding.
  record Directory(Path path) implements StoreUrl {
    @Override
    public String toString() {
      return "file:" + path;
    }
  }

  /// Parses a URL.
  ///
  /// @throws IllegalArgumentException with an explanation if it is invalid
  static StoreUrl parse(String url) {
    if (url.length() > 800 || url.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("the store URL is too long or has control characters");
    }
    if (url.startsWith("file:")) {
      return directory(url.substring("file:".length()));
    }
    if (url.startsWith("s3://")) {
      return s3(url);
    }
    throw new IllegalArgumentException(
        "a store URL is s3://BUCKET/PREFIX or file:/DIRECTORY"
            + (url.startsWith("http") ? "; give the address of the S3 server as --endpoint" : ""));
  }

  private static Directory directory(String path) {
    if (!path.startsWith("/") || (path.startsWith("//") && !path.startsWith("///"))) {
      throw new IllegalArgumentException(
          "a file: URL needs an absolute path on the servers, such as file:/mnt/nas/skerry");
    }
    return new Directory(Path.of(path).normalize());
  }

  private static S3 s3(String url) {
    requireNoSecret(url);
    Matcher parts = S3.SYNTAX.matcher(url);
    if (!parts.matches()
        || Arrays.stream(parts.group(2).split("/")).anyMatch(it -> it.matches("\\.\\.?"))) {
      throw new IllegalArgumentException(
          "expected s3://BUCKET/PREFIX, with a bucket name of 3 to 63 lowercase letters, digits,"
              + " dots and hyphens, and a prefix of letters, digits and . _ - + = /; give the"
              + " address of the S3 server as --endpoint");
    }
    return new S3(parts.group(1), parts.group(2).replaceFirst("^/", ""));
  }

  /// Returns the canonical form of the URL of an S3 server. Empty stands for AWS.
  ///
  /// @throws IllegalArgumentException with an explanation if it is invalid
  static String endpoint(String url) {
    if (url.isEmpty()) {
      return url;
    }
    requireNoSecret(url);
    String expected = "--endpoint must be http://HOST[:PORT] or https://HOST[:PORT]";
    try {
      URI uri = new URI(url.toLowerCase(Locale.ROOT).replaceFirst("/+$", ""));
      if (uri.getHost() == null
          || uri.getPort() > 65_535
          || !Objects.toString(uri.getScheme()).matches("https?")) {
        throw new IllegalArgumentException(expected);
      }
      return uri.getScheme()
          + "://"
          + uri.getRawAuthority()
          + new URI(url).getRawPath().replaceFirst("/+$", "");
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(expected);
    }
  }

  private static void requireNoSecret(String url) {
    if (url.contains("@") || url.contains("?")) {
      throw new IllegalArgumentException(
          "a store's URL and endpoint must not contain credentials or parameters; put credentials"
              + " in the file that the servers' storeCredentials key names, or in their"
              + " environment");
    }
  }
}
