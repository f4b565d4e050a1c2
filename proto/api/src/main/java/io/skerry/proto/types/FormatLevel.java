package io.skerry.proto.types;

/// What all servers of a cluster must understand. A version reads and writes every level up to its
/// newest; what belongs to a level is used only once the cluster has been raised to it (ADR 0073).
public final class FormatLevel {
  /// Of versions that name none.
  public static final int FIRST = 1;

  /// Roles and sites of namespaces, metadata groups that are made later or have voters of their
  /// own, sessions that rest.
  public static final int SECOND = 2;

  /// Sites of namespaces that change, first quotas that are counted in the background.
  public static final int THIRD = 3;

  /// A pause of the comparing of digests, sessions that members of placement groups wait for.
  public static final int FOURTH = 4;

  /// Further column families for the large chunks of storage nodes.
  public static final int FIFTH = 5;

  /// Commits of chunks whose bytes belong to several places of a file.
  public static final int SIXTH = 6;

  /// Fragments of contents that are bound to sites, stripes that are closed and dissolved.
  public static final int SEVENTH = 7;

  /// Namespaces whose fragments of former codings are written anew.
  public static final int EIGHTH = 8;

  /// The highest that this version has.
  public static final int NEWEST = EIGHTH;

  private static final String VARIABLE = "SKERRY_FORMAT_LEVEL";

  private FormatLevel() {}

  /// The highest that this process admits to: less than [#NEWEST] if its environment says so, to
  /// found a cluster that older versions can join or to rehearse an upgrade.
  ///
  /// @throws IllegalArgumentException if the variable names no level of this version
  public static int supported() {
    String wanted = System.getenv(VARIABLE);
    for (int level = NEWEST; level >= FIRST; level--) {
      if (wanted == null || wanted.equals(Integer.toString(level))) {
        return level;
      }
    }
    throw new IllegalArgumentException(
        VARIABLE + " is \"" + wanted + "\"; this version has levels " + FIRST + " to " + NEWEST);
  }

  /// Why a server that supports so little has no part in a cluster of this level, in one line.
  public static String refusal(int ofCluster, int supported) {
    return "the cluster has format level %d and this server supports %d: install a newer version"
        .formatted(ofCluster, supported);
  }
}
