package io.skerry.metadata.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.codec.SampleRows;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.View;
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

/// What was written comes back, row for row, and nothing else ever does: no byte can be changed and
/// no part left out.
class BackupFileTest {
  private static final String CLUSTER = "test";
  private static final long INCARNATION = 0xabcdef012345L;
  private static final int LARGE_VALUES = 70;
  private static final int HEAD_BYTES = 160;
  private static final int STRIDE = 37;
  private static final int MANY_CHUNKS = 10_000;

  private final KeyStore master = store();
  private final byte[] key = KeyWrap.newKey(new SecureRandom());
  private final MemoryStore root = new MemoryStore();
  private final MemoryStore data = new MemoryStore();

  @TempDir Path directory;

  /// The rows of a store, for as long as they are wanted.
  private record StoreSight(MemoryStore rows) implements View {
    @Override
    public long index() {
      return rows.appliedIndex();
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> of) {
      return rows.get(of);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      return rows.scan(range, limit);
    }

    @Override
    public void close() {}
  }

  private static KeyStore store() {
    byte[] key = KeyWrap.newKey(new SecureRandom());
    return new KeyStore(new KeyStoreText(List.of(new KeyStoreText.Local(key))));
  }

  private Path write(String name) throws IOException {
    Path file = directory.resolve(name);
    BackupHeader head = new BackupHeader(7, CLUSTER, INCARNATION, 1, 5, master.newest().wrap(key));
    List<BackupScan.Source> sources =
        List.of(
            new BackupScan.Source(identity(1), new StoreSight(data)),
            new BackupScan.Source(identity(0), new StoreSight(root)));
    try (BackupScan reading = new BackupScan(head, key, sources);
        DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
      while (!reading.isFinished()) {
        byte[] part = reading.next();
        assertTrue(part.length < 3 << 20, "a part of " + part.length + " bytes");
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
  void allRowsOfAllGroupsComeBack() throws IOException {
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
    assertEquals(root.rows(), read(file, 0));
    assertEquals(data.rows(), read(file, 1));
  }

  @Test
  void whatIsDamagedOrCutIsRefused() throws IOException {
    root.commit(1, puts(SampleRows.ALL));
    byte[] good = Files.readAllBytes(write("good"));
    for (int at = 0; at < good.length; at += at < HEAD_BYTES ? 1 : STRIDE) {
      byte[] damaged = good.clone();
      damaged[at] ^= 0x10;
      refused(damaged, "byte " + at);
      refused(Arrays.copyOf(good, at), "cut at " + at);
    }
    refused(Arrays.copyOf(good, good.length + 1), "one byte more");
  }

  private void refused(byte[] bytes, String what) throws IOException {
    Path file = directory.resolve("bad");
    Files.write(file, bytes);
    IOException refusal = assertThrows(IOException.class, () -> read(file, 0), what);
    String message = String.valueOf(refusal.getMessage());
    assertTrue(message.startsWith("backup " + file) && message.lines().count() == 1, message);
  }

  @Test
  void anotherMasterKeyOpensNothing() throws IOException {
    root.commit(1, puts(SampleRows.ALL));
    Path file = write("sealed");
    KeyStore other = store();
    IOException refusal = assertThrows(IOException.class, () -> BackupFile.open(file, other));
    assertTrue(String.valueOf(refusal.getMessage()).contains("another master key"));
  }

  @Test
  void aPreReleaseBackupIsRefused() throws IOException {
    Path file = write("old");
    byte[] bytes = Files.readAllBytes(file);
    bytes[15] = 1; // the last byte of the version, after the part length and the magic number
    Files.write(file, bytes);
    IOException refusal = assertThrows(IOException.class, () -> read(file, 0));
    assertTrue(refusal.toString().contains("incompatible version"), refusal::toString);
  }
}
