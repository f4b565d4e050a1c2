package io.skerry.proto.health;

import io.skerry.proto.types.Labeled;

/// A stable name for a condition that an operator may need to look up. Programs can rely on the
/// [label][#label], unlike on the wording of messages. `docs/reference/health.md` is generated from
/// the codes.
public interface DiagnosticCode extends Labeled {
  /// Returns what the condition is, in Markdown.
  String meaning();

  /// Returns what an operator can do about it, in Markdown.
  String remedy();

  /// Returns a message followed by this code, as in `down [storage-node-down]`.
  default String tag(String message) {
    return message + " [" + label() + ']';
  }

  /// Returns whether [#tag] produced a line with this code. For reading another process's output.
  default boolean isTagOf(String line) {
    return line.endsWith(tag(""));
  }
}
