package io.skerry.metadata.model.session;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// The stored outcome of a request, which lets a retry return the original result. Contains only
/// IDs; keys and capabilities are generated when the response is sent.
///
/// @param error numeric error code; 0 on success
/// @param message the error message or, on success, the command type and namespace
/// @param stepErrors the error messages of the failed steps of a command sequence
public record OutcomeRecord(
    long session,
    long number,
    int error,
    String message,
    List<Long> ids,
    List<ChunkId> chunks,
    List<String> stepErrors)
    implements Row {

  public OutcomeRecord {
    ids = List.copyOf(ids);
    chunks = List.copyOf(chunks);
    stepErrors = List.copyOf(stepErrors);
  }

  /// Creates the outcome of a single command.
  public OutcomeRecord(
      long session, long number, int error, String message, List<Long> ids, List<ChunkId> chunks) {
    this(session, number, error, message, ids, chunks, List.of());
  }

  public static RowKey<OutcomeRecord> key(long session, long number) {
    KeyBytes key = new KeyBytes(2 * Long.BYTES);
    return key.int64(session).int64(number).key(Table.OUTCOME);
  }

  /// Returns the range of a session's outcomes, ordered by request number.
  public static RowRange<OutcomeRecord> of(long session) {
    return new KeyBytes().int64(session).range(Table.OUTCOME);
  }

  /// Returns the range of a session's outcomes starting at request `number`.
  public static RowRange<OutcomeRecord> from(long session, long number) {
    return new RowRange<>(Table.OUTCOME, of(session).prefix(), key(session, number).bytes());
  }

  @Override
  public RowKey<OutcomeRecord> key() {
    return key(session, number);
  }
}
