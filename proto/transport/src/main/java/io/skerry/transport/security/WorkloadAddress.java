package io.skerry.transport.security;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tells a workload where to present its OIDC token, and for which user. It contains no secret. The
/// text form is `USER@HOST:PORT,HOST:PORT/CLUSTER/FINGERPRINT`.
///
/// @param servers join addresses, as `host:port`
/// @param caFingerprint see [JoinToken#caFingerprint]
public record WorkloadAddress(
    String user, List<String> servers, String cluster, String caFingerprint) {
  private static final String SERVER = "[^\\s,/@]+:\\d{1,5}";
  private static final Pattern TEXT =
      Pattern.compile(
          "([\\w.-]+)@(" + SERVER + "(?:," + SERVER + "){0,99})/([^\\s/]+)/([0-9a-f]{64})");

  public WorkloadAddress {
    servers = List.copyOf(servers);
  }

  /// Parses the text form.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message is suitable for users
  public static WorkloadAddress parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "expected USER@HOST:PORT/CLUSTER/FINGERPRINT, as printed by: skerry workload show");
    }
    return new WorkloadAddress(
        parts.group(1), List.of(parts.group(2).split(",")), parts.group(3), parts.group(4));
  }

  public String text() {
    return user + '@' + String.join(",", servers) + '/' + cluster + '/' + caFingerprint;
  }
}
