package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import java.util.Optional;

/// A consistent point-in-time view of one metadata group. Pins database resources, so close it
/// promptly.
public interface View extends StateReader, AutoCloseable {
  /// Returns the Raft index of the last entry included in this view.
  long index();

  /// Returns the result of {@link #get} if it is available without disk I/O, otherwise empty.
  default <R extends Row> Optional<Optional<R>> fromMemory(RowKey<R> key) {
    return Optional.empty();
  }

  @Override
  void close();
}
