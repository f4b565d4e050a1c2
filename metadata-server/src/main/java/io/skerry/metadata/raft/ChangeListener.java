package io.skerry.metadata.raft;

import io.skerry.metadata.codec.EncodedChange;
import java.util.List;

/// Receives the changes of each log entry before they become visible in the store. Called on the
/// apply thread; must not block, read the store or throw.
@FunctionalInterface
public interface ChangeListener {
  void beforeApply(long index, List<EncodedChange> changes);
}
