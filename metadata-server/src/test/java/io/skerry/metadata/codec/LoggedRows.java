package io.skerry.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.state.Change;
import java.nio.ByteBuffer;
import java.util.List;

/// P2: the leader applies its own rows, followers what they decode (ADR 0002).
public final class LoggedRows {
  private static final GroupIdentity IDENTITY = new GroupIdentity("c1", 2, 3);

  private LoggedRows() {}

  /// Fails unless both get the same of these changes.
  public static void assertSame(List<Change> changes) {
    LogEntryCodec.Entry own = LogEntryCodec.entry(IDENTITY, changes);
    assertEquals(own, LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(own))));
    for (EncodedChange change : own.changes()) {
      assertEquals(
          change.delete() ? null : RowCodec.decode(change.table(), change.body()), change.row());
    }
  }
}
