package io.skerry.proto.types;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The session token of a workload's temporary S3 key. The key's secret is derived from these
/// fields, so a valid signature also authenticates them.
///
/// @param binding the ID of the workload binding
/// @param macVersion the version of the MAC secret from which the key's secret is derived
public record TemporaryKey(String binding, int macVersion, long expiresAtMillis) {
  public static final Duration MAX_TTL = Duration.ofHours(1);

  private static final Pattern TEXT =
      Pattern.compile("sks1\\.([0-9a-f]{16})\\.(\\d{1,9})\\.(\\d{1,18})");

  /// Returns empty if the text is malformed.
  public static Optional<TemporaryKey> parse(String sessionToken) {
    Matcher parts = TEXT.matcher(sessionToken);
    return parts.matches()
        ? Optional.of(
            new TemporaryKey(
                parts.group(1), Integer.parseInt(parts.group(2)), Long.parseLong(parts.group(3))))
        : Optional.empty();
  }

  /// Returns the role with which a workload acts as a user.
  public static String roleArn(String user) {
    return "arn:aws:iam::000000000000:role/" + user;
  }

  public String sessionToken() {
    return "sks1." + binding + '.' + macVersion + '.' + expiresAtMillis;
  }

  public boolean isValidAt(long nowMillis) {
    return nowMillis < expiresAtMillis;
  }
}
