package io.skerry.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Compares row encodings with a golden file and fuzzes the decoders.
final class StorageFormatTest {
  private static final Path GOLDEN = Path.of("src/test/resources/stored-rows.txt");
  private static final int FUZZ_ITERATIONS = 2_000;

  @Test
  void rowEncodingsMatchGoldenFile() throws IOException {
    List<String> actual = SampleRows.ALL.stream().map(StorageFormatTest::line).toList();
    if (Boolean.getBoolean("skerry.updateGolden")) {
      Files.write(GOLDEN, actual);
    }
    List<String> golden = Files.readAllLines(GOLDEN);
    // For a new field, add a sample: `ReleasedFormatsTest` fails if a line of a release is gone.
    assertIterableEquals(golden, actual, "update with -Dskerry.updateGolden=true");
    for (String line : golden) {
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
  void corruptInputDecodesOrThrowsCodecException() {
    long seed = Long.getLong("seed", new Random().nextLong());
    assertDoesNotThrow(() -> fuzzDecoders(new Random(seed)), "-Dseed=" + seed);
  }

  private static void fuzzDecoders(Random random) {
    byte[] entry =
        LogEntryCodec.encode(
            new GroupIdentity("c1", 2, 3),
            SampleRows.ALL.stream().<Change>map(Change.Put::new).toList());
    int rejectedRows = 0;
    int rejectedEntries = 0;
    for (int i = 0; i < FUZZ_ITERATIONS; i++) {
      Row row = SampleRows.ALL.get(random.nextInt(SampleRows.ALL.size()));
      Table table = row.key().table();
      byte[] stored = corrupt(RowCodec.encodeStored(1, RowCodec.encode(row)), random);
      ByteBuffer corruptEntry = ByteBuffer.wrap(corrupt(entry, random));
      rejectedRows += countRejection(() -> RowCodec.decodeStored(table, stored), table.toString());
      rejectedEntries += countRejection(() -> LogEntryCodec.decode(corruptEntry), "log entry");
    }
    assertTrue(rejectedRows > FUZZ_ITERATIONS / 10, rejectedRows + " rows rejected");
    assertTrue(rejectedEntries > FUZZ_ITERATIONS / 10, rejectedEntries + " log entries rejected");
  }

  /// Returns 1 if decoding throws [CodecException] and 0 if it succeeds. Any other error fails the
  /// test.
  private static int countRejection(Executable decoding, String label) {
    try {
      decoding.execute();
      return 0;
    } catch (CodecException e) {
      return 1;
    } catch (Throwable e) {
      throw new AssertionError(label, e);
    }
  }

  /// Returns a copy with random bytes overwritten, sometimes also truncated.
  private static byte[] corrupt(byte[] original, Random random) {
    byte[] bytes =
        random.nextInt(4) == 0
            ? Arrays.copyOf(original, random.nextInt(original.length))
            : original.clone();
    for (int i = random.nextInt(4); i >= 0 && bytes.length > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return bytes;
  }
}
