package io.skerry.testkit.differential;

import java.util.List;

/// A generated command line.
record Invocation(String command, List<String> options, List<Operand> operands) {
  /// Where an operand applies.
  enum Side {
    LOCAL,
    CLUSTER
  }

  /// A path that is relative to the root of its side, or empty.
  ///
  /// @param glob a pattern that follows the path; empty if there is none
  record Operand(Side side, String path, String glob) {
    String below(String root) {
      return path.isEmpty() ? "" : root + '/' + path;
    }
  }

  boolean isTransfer() {
    return List.of("put", "get", "cp").contains(command);
  }

  boolean has(String option) {
    return options.contains(option);
  }
}
