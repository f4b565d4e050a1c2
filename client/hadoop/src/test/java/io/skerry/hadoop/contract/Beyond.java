package io.skerry.hadoop.contract;

import java.util.Map;
import java.util.Optional;

/// What the contract of all doors asks for and Hadoop's interface cannot say.
enum Beyond {
  /// Its streams write to the end of a file, and nowhere else.
  WRITING_ANYWHERE,
  /// A file has one name for it.
  HARD_LINKS,
  /// It has none.
  LOCKS,
  /// It demands that this is refused.
  RENAMING_TO_ITSELF;

  /// The tests of the contract that end there. All others run to their ends.
  private static final Map<String, Beyond> ENDS =
      Map.of(
          "handleReadsItsOwnWrites", WRITING_ANYWHERE,
          "openWithReplaceTruncatesFile", WRITING_ANYWHERE,
          "randomWritesMatchInMemoryModel", WRITING_ANYWHERE,
          "holesReadAsZerosAndReadsStopAtEndOfFile", WRITING_ANYWHERE,
          "truncateShortensFile", WRITING_ANYWHERE,
          "hardLinksShareDataAndAttributes", HARD_LINKS,
          "renameAndLinkFailAcrossNamespaces", HARD_LINKS,
          "overlappingRangeLocksConflictUntilReleased", LOCKS,
          "lockWaiterSeesWritesOfPreviousHolder", LOCKS,
          "renameReplacesTargetOnlyWhenRequested", RENAMING_TO_ITSELF);

  static Optional<Beyond> of(String test) {
    return Optional.ofNullable(ENDS.get(test));
  }

  /// Ends a test.
  Reached reached() {
    return new Reached(this);
  }

  /// A test has come to something that cannot be said.
  static final class Reached extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Beyond what;

    private Reached(Beyond what) {
      super("not in Hadoop's interface: " + what);
      this.what = what;
    }

    Beyond what() {
      return what;
    }
  }
}
