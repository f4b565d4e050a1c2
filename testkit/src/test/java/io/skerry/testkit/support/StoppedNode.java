package io.skerry.testkit.support;

import static org.awaitility.Awaitility.await;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The data of a storage node that does not run, to look at and to tamper with, by the node's own
/// classes.
public final class StoppedNode implements AutoCloseable {
  private static final int BLOCK_BYTES = 4 * 1024;
  private static final int MAX_ROWS = 10_000;
  private static final int GROUPS = 8;
  private static final int LARGE_BYTES = 50_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final DataDirectory data;

  private StoppedNode(DataDirectory data) {
    this.data = data;
  }

  public static StoppedNode open(LocalCluster cluster, String name) throws Exception {
    Path dir = cluster.server(name).directory().resolve("data");
    String id = cluster.config("admin", "a").cluster();
    StoppedNode node = new StoppedNode(DataDirectory.open(dir, id, name, Clock.systemUTC()));
    await().atMost(TIMEOUT).until(() -> node.store().withInventory(ChunkInventory::hasTotals));
    return node;
  }

  private RocksChunkStore store() {
    return data.store();
  }

  /// The chunks of one metadata group in the placement group that has most of them here.
  public List<ChunkRecord> fullest() {
    return store()
        .withInventory(
            held ->
                IntStream.range(1, GROUPS)
                    .boxed()
                    .flatMap(
                        group ->
                            held.placementGroups(group).stream().map(pg -> all(held, pg, group)))
                    .max(Comparator.comparingInt(List::size))
                    .orElse(List.of()));
  }

  private static List<ChunkRecord> all(ChunkInventory held, int pg, int group) {
    return held.range(pg, group, new ChunkId(0, 0), new ChunkId(-1, -1), MAX_ROWS).chunks();
  }

  /// The counters of all ids of a metadata group that are here.
  public Set<Long> counters(int group) {
    return store()
        .withInventory(
            held ->
                held.placementGroups(group).stream()
                    .flatMap(pg -> all(held, pg, group).stream())
                    .map(chunk -> chunk.key().chunk().low())
                    .collect(Collectors.toCollection(TreeSet::new)));
  }

  /// Chunks that are not what was written.
  public List<ChunkKey> damaged() {
    return store().keysAfter(new ChunkKey(0, new ChunkId(0, 0)), MAX_ROWS).stream()
        .filter(this::isDamaged)
        .toList();
  }

  private boolean isDamaged(ChunkKey key) {
    try {
      ChunkVerification.verify(store(), store().find(key).orElseThrow());
      return false;
    } catch (ChunkRefusedException e) {
      return true;
    }
  }

  /// Flips a byte in the midst of each large file of a node that does not run, the largest first.
  public static void flipBytes(LocalCluster cluster, String name, int maxFiles) throws Exception {
    open(cluster, name).close(); // what was in the log only is in such files then
    Path chunks = cluster.server(name).directory().resolve("data/chunks");
    List<Path> tables;
    try (Stream<Path> files = Files.list(chunks)) {
      tables =
          files
              .filter(file -> file.toString().matches(".*(sst|blob)"))
              .filter(file -> file.toFile().length() > LARGE_BYTES)
              .sorted(Comparator.comparingLong((Path file) -> file.toFile().length()).reversed())
              .limit(maxFiles)
              .toList();
    }
    for (Path table : tables) {
      try (RandomAccessFile bytes = new RandomAccessFile(table.toFile(), "rw")) {
        long middle = bytes.length() / 2;
        bytes.seek(middle);
        int value = bytes.read();
        bytes.seek(middle);
        bytes.write(value ^ 0x10);
      }
    }
  }

  public Optional<ChunkRecord> find(ChunkKey key) {
    return store().find(key);
  }

  public void delete(ChunkKey key) {
    var _ = store().delete(key).join();
  }

  /// Writes a chunk of zeroes.
  public void write(ChunkKey key, int blocks) {
    List<EncryptedBlock> encrypted = new ArrayList<>();
    ByteBuffer all = ByteBuffer.allocate(blocks * (BLOCK_BYTES + BlockLayout.TAG_BYTES));
    for (int i = 0; i < blocks; i++) {
      ByteBuffer bytes = ByteBuffer.allocate(BLOCK_BYTES + BlockLayout.TAG_BYTES);
      encrypted.add(new EncryptedBlock(i, Checksums.of(bytes), bytes));
    }
    try (ChunkWrite write = store().restore(key, BLOCK_BYTES, 1)) {
      encrypted.forEach(write::append);
      var _ = write.commit(blocks * BLOCK_BYTES, Checksums.of(all)).join();
    }
  }

  @Override
  public void close() {
    data.close();
  }
}
