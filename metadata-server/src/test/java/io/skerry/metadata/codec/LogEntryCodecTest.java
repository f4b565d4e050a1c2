package io.skerry.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.state.Change;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that the log entry encoding is stable and includes the identity of the metadata group.
final class LogEntryCodecTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("c1", 2, 3);

  @Test
  void changesRoundTrip() {
    List<Change> changes = SampleRows.ALL.stream().<Change>map(Change.Put::new).toList();
    LogEntryCodec.Entry entry = decode(LogEntryCodec.encode(IDENTITY, changes));
    assertEquals(IDENTITY, entry.identity());
    assertEquals(changes.size(), entry.changes().size());
    for (int i = 0; i < changes.size(); i++) {
      EncodedChange change = entry.changes().get(i);
      assertEquals(SampleRows.ALL.get(i), RowCodec.decode(change.table(), change.body()));
      assertArrayEquals(changes.get(i).key().bytes(), change.key());
    }
  }

  @Test
  void leaderEntryEqualsDecodedEntry() {
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.DeleteRange(UserGroup.key("a"), UserGroup.key("b")));
    SampleRows.ALL.forEach(row -> changes.add(new Change.Put(row)));
    SampleRows.ALL.forEach(row -> changes.add(new Change.Delete(row.key())));
    LoggedRows.assertRoundTrip(changes);
  }

  @Test
  void entryEncodingIsStable() {
    byte[] entry =
        LogEntryCodec.encode(
            IDENTITY,
            List.of(new Change.Put(new MapVersion(5)), new Change.Delete(UserGroup.key("ab"))));
    assertEquals(
        "080310021a0263312003"
            + "2a06"
            + "0815"
            + "1a02"
            + "0805"
            + "2a08"
            + "0812"
            + "12026162"
            + "2001",
        HexFormat.of().formatHex(entry));
    assertEquals(
        List.of(
            new EncodedChange(Table.MAP_VERSION, new byte[0], new byte[] {8, 5}, false),
            new EncodedChange(Table.USER_GROUP, new byte[] {'a', 'b'}, new byte[0], true)),
        decode(entry).changes());
  }

  @Test
  void unsupportedFormatIsRejected() {
    byte[] entry = LogEntryCodec.encode(IDENTITY, List.of());
    entry[1] = 9;
    CodecException error = assertThrows(CodecException.class, () -> decode(entry));
    String message = String.valueOf(error.getMessage());
    assertTrue(message.contains("format 9"), message);
  }

  @Test
  void malformedEntryIsRejected() {
    assertThrows(CodecException.class, () -> decode(new byte[] {-1, -1, -1}));
  }

  private static LogEntryCodec.Entry decode(byte[] bytes) {
    return LogEntryCodec.decode(ByteBuffer.wrap(bytes));
  }
}
