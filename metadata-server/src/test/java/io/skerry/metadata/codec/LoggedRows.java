package io.skerry.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.state.Change;
import java.nio.ByteBuffer;
import java.util.List;

/// Checks P2 for log entries: the leader applies its in-memory rows, while followers apply the rows
/// they decode (ADR 0002).
public final class LoggedRows {
  private static final GroupIdentity IDENTITY = new GroupIdentity("c1", 2, 3);

  private LoggedRows() {}

  /// Asserts that the leader and the followers would apply identical rows for `changes`.
  public static void assertRoundTrip(List<Change> changes) {
    LogEntryCodec.Entry leaderEntry = LogEntryCodec.entry(IDENTITY, changes);
    assertEquals(
        leaderEntry, LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(leaderEntry))));
    for (EncodedChange change : leaderEntry.changes()) {
      assertEquals(
          change.delete() ? null : RowCodec.decode(change.table(), change.body()), change.row());
    }
  }
}
