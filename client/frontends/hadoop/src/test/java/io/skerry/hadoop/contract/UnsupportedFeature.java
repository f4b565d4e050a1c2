package io.skerry.hadoop.contract;

import java.util.Map;
import java.util.Optional;

/// Features of the shared front-end contract that the Hadoop API cannot express.
enum UnsupportedFeature {
  /// Hadoop output streams can only append.
  RANDOM_WRITES,
  /// Hadoop has no hard links.
  HARD_LINKS,
  /// Hadoop has no file locks.
  LOCKS,
  /// Hadoop requires renaming a file to itself to fail.
  RENAME_TO_SELF;

  /// The contract tests that stop at an unsupported feature. All others must run to completion.
  private static final Map<String, UnsupportedFeature> BY_TEST =
      Map.of(
          "handleReadsItsOwnWrites", RANDOM_WRITES,
          "openWithReplaceTruncatesFile", RANDOM_WRITES,
          "randomWritesMatchInMemoryModel", RANDOM_WRITES,
          "holesReadAsZerosAndReadsStopAtEndOfFile", RANDOM_WRITES,
          "truncateShortensFile", RANDOM_WRITES,
          "hardLinksShareDataAndAttributes", HARD_LINKS,
          "renameAndLinkFailAcrossNamespaces", HARD_LINKS,
          "overlappingRangeLocksConflictUntilReleased", LOCKS,
          "lockWaiterSeesWritesOfPreviousHolder", LOCKS,
          "renameReplacesTargetOnlyWhenRequested", RENAME_TO_SELF);

  static Optional<UnsupportedFeature> of(String test) {
    return Optional.ofNullable(BY_TEST.get(test));
  }

  /// Returns an exception that stops the test.
  UnsupportedException exception() {
    return new UnsupportedException(this);
  }

  /// Thrown when a test uses an unsupported feature.
  static final class UnsupportedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final UnsupportedFeature feature;

    private UnsupportedException(UnsupportedFeature feature) {
      super("not supported by the Hadoop API: " + feature);
      this.feature = feature;
    }

    UnsupportedFeature feature() {
      return feature;
    }
  }
}
