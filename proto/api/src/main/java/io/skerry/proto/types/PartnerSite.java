package io.skerry.proto.types;

import java.util.List;

/// How a cluster describes itself to its mirror partners and their clients (ADR 0053). Immutable.
///
/// @param cluster the cluster ID
/// @param name what its administrator named it, or else [#defaultName]
/// @param caPem its trusted CAs, newest first
/// @param joinServers the join ports of its metadata servers, as host:port
/// @param s3Url empty if it has no S3 gateway
/// @param consoleUrl empty if it has no shared console
public record PartnerSite(
    String cluster,
    String name,
    String caPem,
    List<String> joinServers,
    String s3Url,
    String consoleUrl) {
  private static final int ID_CHARS = 6;

  public PartnerSite {
    joinServers = List.copyOf(joinServers);
  }

  /// Returns whether the text is 1 to 24 lower-case letters, digits and hyphens, and starts with a
  /// letter or digit.
  public static boolean isValidName(String name) {
    return name.matches("[a-z0-9][a-z0-9-]{0,23}");
  }

  /// Returns the name of a cluster whose administrator has not chosen one.
  public static String defaultName(String cluster) {
    return "site-" + cluster.substring(Math.max(0, cluster.length() - ID_CHARS));
  }

  /// Returns whether an administrator chose the name.
  public boolean isNamed() {
    return !name.equals(defaultName(cluster));
  }
}
