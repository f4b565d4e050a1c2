package io.skerry.metadata.raft;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.state.StateReader;
import java.util.Optional;

/// The rows of one group at one moment. Holds resources of the database: close it, soon.
public interface View extends StateReader, AutoCloseable {
  /// Raft index of the last entry that is applied here.
  long index();

  /// What {@link #get} would answer, if that is known without the disk.
  default <R extends Row> Optional<Optional<R>> fromMemory(RowKey<R> key) {
    return Optional.empty();
  }

  @Override
  void close();
}
