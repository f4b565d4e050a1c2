package io.skerry.proto.types;

import java.util.Optional;

/// Versions of the disk and wire formats that all servers of a cluster must support. Thread-safe.
///
/// A server supports every level from [#INITIAL] to [#NEWEST]. To change a format, add a constant
/// named after the feature, make it [#NEWEST], and use the feature only once `skerry upgrade
/// --finalize` has raised the cluster to that level.
public final class FormatLevel {
  /// The formats of the first release.
  public static final int INITIAL = 1;

  /// Snapshots and file versions.
  public static final int HISTORY = 2;

  /// Status reports of sync jobs.
  public static final int SYNC_JOBS = 3;

  /// Records of deleted namespaces, users and user groups.
  public static final int DELETION = 3;

  /// Mirror links and change feed timelines.
  public static final int MIRRORS = 3;

  /// The highest level of this version.
  public static final int NEWEST = SYNC_JOBS;

  /// A level without features, for testing upgrades. No release will use this number.
  public static final int SYNTHETIC = 1_000;

  /// For tests only: a server supports [#SYNTHETIC] if this environment variable is `true`.
  public static final String SYNTHETIC_VARIABLE = "SKERRY_TEST_SYNTHETIC_FORMAT_LEVEL";

  /// The error message if a client and a cluster derive chunk keys or digests differently.
  public static final String INCOMPATIBLE_CLIENT =
      "the client and the cluster run incompatible versions of Skerry; install the same version on"
          + " both";

  private FormatLevel() {}

  /// Returns the highest level that this process supports.
  public static int supported() {
    return Boolean.parseBoolean(System.getenv(SYNTHETIC_VARIABLE)) ? SYNTHETIC : NEWEST;
  }

  /// Returns why a server cannot be a member of a cluster, or empty if it can.
  ///
  /// @param clusterLevel the level of the cluster; 0 if it reported none
  /// @param serverLevel the highest level that the server supports; 0 if it reported none
  public static Optional<String> incompatibility(int clusterLevel, int serverLevel) {
    if (clusterLevel < INITIAL || serverLevel < INITIAL) {
      return Optional.of(
          "%s runs an incompatible pre-release build of Skerry; use the same version on all servers"
              .formatted(serverLevel < INITIAL ? "this server" : "the cluster"));
    }
    if (serverLevel < clusterLevel) {
      return Optional.of(
          "the cluster has format level %d and this server supports %d: install a newer version"
              .formatted(clusterLevel, serverLevel));
    }
    return Optional.empty();
  }

  /// Returns the error message for stored data whose header has an unsupported version.
  ///
  /// @param subject the file or directory, as the subject of the sentence
  public static String incompatibleData(String subject) {
    return subject
        + " was written by an incompatible version of Skerry and was left unchanged;"
        + " use that version to copy the files out, then import them into a new cluster";
  }
}
