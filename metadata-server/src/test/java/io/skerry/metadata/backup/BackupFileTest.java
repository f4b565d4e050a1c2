package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.codec.SampleRows;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyWrap;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import io.skerry.transport.security.KeyStoreText;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a backup file round-trips every row and that corruption and truncation are detected.
class BackupFileTest {
  private static final String CLUSTER = "test";
  private static final long INCARNATION = 0xabcdef012345L;
  private static final int LARGE_VALUES = 70;
  private static final int HEADER_BYTES = 160;
  private static final int STRIDE = 37;
  private static final int MANY_CHUNKS = 10_000;

  private final KeyStore master = newKeyStore();
  private final byte[] key = KeyWrap.newKey(new SecureRandom());
  private final MemoryStore root = new MemoryStore();
  private final MemoryStore data = new MemoryStore();

  @TempDir Path directory;

  static KeyStore newKeyStore() {
    byte[] key = KeyWrap.newKey(new SecureRandom());
    return new KeyStore(new KeyStoreText(List.of(new KeyStoreText.Local(key))));
  }

  private Path write(String name) throws IOException {
    Path file = directory.resolve(name);
    BackupHeader header =
        new BackupHeader(7, CLUSTER, INCARNATION, 1, 5, master.newest().wrap(key));
    List<BackupScan.Source> sources =
        List.of(
            new BackupScan.Source(identity(1), new MemoryView(data)),
            new BackupScan.Source(identity(0), new MemoryView(root)));
    try (BackupScan scan = new BackupScan(header, key, sources);
        DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
      while (!scan.isFinished()) {
        byte[] part = scan.next();
        assertTrue(part.length < 3 << 20, "oversized part: " + part.length + " bytes");
        out.writeInt(part.length);
        out.write(part);
      }
    }
    return file;
  }

  private static GroupIdentity identity(int group) {
    return new GroupIdentity(CLUSTER, group, INCARNATION);
  }

  private List<Row> read(Path file, int group) throws IOException {
    List<Row> rows = new ArrayList<>();
    try (BackupFile backup = BackupFile.open(file, master)) {
      assertEquals(CLUSTER, backup.header().cluster());
      for (Optional<LogEntryCodec.Entry> next = backup.next();
          next.isPresent();
          next = backup.next()) {
        if (next.get().identity().equals(identity(group))) {
          for (EncodedChange change : next.get().changes()) {
            rows.add(RowCodec.decode(change.table(), change.body()));
          }
        }
      }
    }
    return rows;
  }

  private static List<Change> puts(List<Row> rows) {
    return rows.stream().<Change>map(Change.Put::new).toList();
  }

  @Test
  void allButDerivedRowsRoundTrip() throws IOException {
    root.commit(1, puts(SampleRows.ALL));
    List<Row> many = new ArrayList<>();
    for (int i = 1; i <= MANY_CHUNKS; i++) {
      many.add(new Chunk(ChunkId.of(INCARNATION, 1, i), 3, 1, 1, 1, i, i, i));
    }
    for (int i = 1; i <= LARGE_VALUES; i++) {
      many.add(new ExtendedAttribute(3, new InodeId(i), "user.large", new byte[60_000]));
    }
    data.commit(1, puts(many));
    Path file = write("all");
    assertEquals(
        root.rows().stream().filter(row -> !(row instanceof DerivedRow)).toList(), read(file, 0));
    assertEquals(data.rows(), read(file, 1));
  }

  @Test
  void corruptOrTruncatedFileIsRejected() throws IOException {
    root.commit(1, puts(SampleRows.ALL));
    byte[] good = Files.readAllBytes(write("good"));
    for (int offset = 0; offset < good.length; offset += offset < HEADER_BYTES ? 1 : STRIDE) {
      byte[] corrupt = good.clone();
      corrupt[offset] ^= 0x10;
      assertRejected(corrupt, "byte " + offset);
      assertRejected(Arrays.copyOf(good, offset), "truncated at " + offset);
    }
    assertRejected(Arrays.copyOf(good, good.length + 1), "trailing byte");
  }

  private void assertRejected(byte[] bytes, String description) throws IOException {
    Path file = directory.resolve("bad");
    Files.write(file, bytes);
    IOException failure = assertThrows(IOException.class, () -> read(file, 0), description);
    String message = String.valueOf(failure.getMessage());
    assertTrue(message.startsWith("backup " + file) && message.lines().count() == 1, message);
  }

  @Test
  void wrongMasterKeyIsRejected() throws IOException {
    root.commit(1, puts(SampleRows.ALL));
    Path file = write("encrypted");
    KeyStore other = newKeyStore();
    IOException failure = assertThrows(IOException.class, () -> BackupFile.open(file, other));
    assertTrue(String.valueOf(failure.getMessage()).contains("different master key"));
  }

  @Test
  void preReleaseBackupIsRejected() throws IOException {
    Path file = write("old");
    byte[] bytes = Files.readAllBytes(file);
    bytes[15] = 5; // the last byte of the version, after the part length and the magic number
    Files.write(file, bytes);
    IOException failure = assertThrows(IOException.class, () -> read(file, 0));
    assertTrue(failure.toString().contains("incompatible version"), failure::toString);
  }
}
