package io.skerry.sync.internal.endpoint;

import java.io.IOException;

/// The result of a change to an endpoint.
public sealed interface Outcome {
  /// The change took effect.
  ///
  /// @param entry what this change produced, never a later state; ABSENT after a deletion, a move
  ///   or a duplication
  /// @param layout the layout of a written file. It may be empty, except in a hashing endpoint.
  record Applied(Entry entry, Layout layout) implements Outcome {}

  /// The change failed. Unless the cause is a [StaleEntryException], it may have taken effect.
  record Failed(IOException cause) implements Outcome {}
}
