package io.skerry.proto.types;

import java.util.Optional;

/// Versions of the disk and wire formats that all servers of a cluster must support. Thread-safe.
///
/// A server supports every level from [#INITIAL] to [#NEWEST]. To change a format, add a constant
/// for the next release, make it [#NEWEST], and use the format only once `skerry upgrade
/// --finalize` has raised the cluster to that level.
public final class FormatLevel {
  /// The formats of Skerry 0.1.0.
  public static final int INITIAL = 1;

  /// The formats that Skerry 0.2.0 adds.
  public static final int RELEASE_0_2 = 2;

  /// The highest level of this version.
  public static final int NEWEST = RELEASE_0_2;

  /// A level without features, for testing upgrades. No release will use this number.
  public static final int SYNTHETIC = 1_000;

  /// For tests only: a server supports [#SYNTHETIC] if this environment variable is `true`.
  public static final String SYNTHETIC_VARIABLE = "SKERRY_TEST_SYNTHETIC_FORMAT_LEVEL";

  private FormatLevel() {}

  /// Returns the highest level that this process supports.
  public static int supported() {
    return Boolean.parseBoolean(System.getenv(SYNTHETIC_VARIABLE)) ? SYNTHETIC : NEWEST;
  }

  /// Returns the error message for a feature that the cluster's level does not allow yet.
  ///
  /// @param feature the subject of the sentence, such as `Sharing a file`
  public static String notFinalized(String feature) {
    return feature + " needs a finalized upgrade; an administrator runs: skerry upgrade --finalize";
  }

  /// Returns why a server cannot be a member of a cluster, or empty if it can.
  ///
  /// @param clusterLevel the level of the cluster
  /// @param serverLevel the highest level that the server supports
  public static Optional<String> incompatibility(int clusterLevel, int serverLevel) {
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
        + " was written by an incompatible version of Skerry and was left unchanged; use that"
        + " version";
  }
}
