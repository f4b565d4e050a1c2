package io.skerry.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Rows of every kind keep the bytes that an earlier version has written, and bytes that nobody has
/// written are refused as such.
final class StoredFormTest {
  private static final String KEPT = "/stored-rows.txt";
  private static final int DAMAGES = 2_000;

  @Test
  void rowsOfEveryKindKeepTheirBytes() throws IOException {
    List<String> now = SampleRows.ALL.stream().map(StoredFormTest::line).toList();
    List<String> kept;
    try (InputStream file = StoredFormTest.class.getResourceAsStream(KEPT)) {
      kept =
          new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .toList();
    }
    List<String> fresh = new ArrayList<>(now);
    fresh.removeAll(kept);
    // A new kind of row gets a line; a line that has changed is a row that old servers misread.
    assertTrue(fresh.isEmpty(), "not in " + KEPT + ":\n" + String.join("\n", fresh));
    for (String line : kept) {
      String[] parts = line.split(" ", -1);
      Row row = RowCodec.decode(Table.valueOf(parts[0]), bytes(parts[2]));
      assertEquals(parts[1], HexFormat.of().formatHex(row.key().bytes()), line);
    }
  }

  private static String line(Row row) {
    HexFormat hex = HexFormat.of();
    return row.key().table()
        + " "
        + hex.formatHex(row.key().bytes())
        + " "
        + hex.formatHex(RowCodec.encode(row));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  @Test
  void damagedBytesAreReadOrRefused() {
    long seed = Long.getLong("seed", new Random().nextLong());
    assertDoesNotThrow(() -> readDamaged(new Random(seed)), "-Dseed=" + seed);
  }

  private static void readDamaged(Random random) {
    byte[] entry =
        LogEntryCodec.encode(
            new GroupIdentity("c1", 2, 3),
            SampleRows.ALL.stream().<Change>map(Change.Put::new).toList());
    int rows = 0;
    int entries = 0;
    for (int i = 0; i < DAMAGES; i++) {
      Row row = SampleRows.ALL.get(random.nextInt(SampleRows.ALL.size()));
      Table table = row.key().table();
      byte[] stored = damaged(RowCodec.encodeStored(1, RowCodec.encode(row)), random);
      ByteBuffer read = ByteBuffer.wrap(damaged(entry, random));
      rows += refusals(() -> RowCodec.decodeStored(table, stored), table.toString());
      entries += refusals(() -> LogEntryCodec.decode(read), "log entry");
    }
    assertTrue(rows > DAMAGES / 10, rows + " rows refused");
    assertTrue(entries > DAMAGES / 10, entries + " log entries refused");
  }

  /// 1 if the bytes are refused as such, 0 if they are read.
  private static int refusals(Executable decoding, String what) {
    try {
      decoding.execute();
      return 0;
    } catch (CodecException e) {
      return 1;
    } catch (Throwable e) {
      throw new AssertionError(what, e);
    }
  }

  /// The same with some bytes changed, or without its end.
  private static byte[] damaged(byte[] good, Random random) {
    byte[] bytes =
        random.nextInt(4) == 0 ? Arrays.copyOf(good, random.nextInt(good.length)) : good.clone();
    for (int i = random.nextInt(4); i >= 0 && bytes.length > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return bytes;
  }
}
