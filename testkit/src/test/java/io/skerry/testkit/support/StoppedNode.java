package io.skerry.testkit.support;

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
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.store.BitRot;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StoreResources;
import io.skerry.testkit.cluster.LocalCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Opens the chunk store of a stopped storage node for inspection and fault injection.
public final class StoppedNode implements AutoCloseable {
  private static final int BLOCK_BYTES = 4 * 1024;
  private static final int MAX_ROWS = 10_000;
  private static final int GROUPS = 8;
  private static final int LARGE_BYTES = 50_000;

  /// The generator polynomial of CRC-32C. XORing it into data at any offset preserves the CRC.
  private static final byte[] CRC_POLYNOMIAL = HexFormat.of().parseHex("f176ec0501");

  private final DataDirectory data;

  private StoppedNode(DataDirectory data) {
    this.data = data;
  }

  public static StoppedNode open(LocalCluster cluster, String name) throws Exception {
    Path dir = cluster.server(name).directory().resolve("data");
    String id = cluster.config("admin", "a").cluster();
    return new StoppedNode(
        DataDirectory.open(dir, id, name, Clock.systemUTC(), StoreResources.SMALL));
  }

  private RocksChunkStore store() {
    return data.store();
  }

  /// Returns the largest set of chunks on this node that share a placement group and a metadata
  /// group.
  public List<ChunkRecord> chunksOfLargestPlacementGroup() {
    return store()
        .withInventory(inventory ->
            IntStream.range(1, GROUPS)
                .boxed()
                .flatMap(group ->
                    inventory.placementGroups(group).stream().map(pg -> all(inventory, pg, group)))
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of()));
  }

  private static List<ChunkRecord> all(ChunkInventory inventory, int pg, int group) {
    return inventory.range(pg, group, new ChunkId(0, 0), new ChunkId(-1, -1), MAX_ROWS).chunks();
  }

  /// Returns the chunk ID counters of all stored chunks of a metadata group.
  public Set<Long> counters(int group) {
    return store()
        .withInventory(inventory ->
            inventory.placementGroups(group).stream()
                .flatMap(pg -> all(inventory, pg, group).stream())
                .map(chunk -> chunk.key().chunk().low())
                .collect(Collectors.toCollection(TreeSet::new)));
  }

  /// Returns the keys of all stored chunks and shards.
  public List<ChunkKey> keys() {
    return store().keysAfter(ChunkKey.BEFORE_ALL, MAX_ROWS);
  }

  /// Alters every block of a chunk or shard but preserves the block and chunk checksums, as a
  /// malicious node can. A second call restores the data.
  public void forge(ChunkKey key) {
    ChunkRecord chunk = find(key).orElseThrow();
    int count = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    List<EncryptedBlock> blocks =
        new IncomingChunkValidator(chunk.blockBytes()).accept(store().read(chunk, 0, count));
    delete(key);
    try (ChunkWrite write = store().restore(key, chunk.blockBytes(), chunk.epoch())) {
      for (EncryptedBlock block : blocks) {
        for (int i = 0; i < CRC_POLYNOMIAL.length; i++) {
          block.bytes().put(i, (byte) (block.bytes().get(i) ^ CRC_POLYNOMIAL[i]));
        }
        write.append(block);
      }
      ChunkVerification.verify(store(), write.commit(chunk.length(), chunk.checksum()).join());
    }
  }

  /// Returns the chunks that fail checksum verification.
  public List<ChunkKey> corruptChunks() {
    return keys().stream().filter(this::isCorrupt).toList();
  }

  private boolean isCorrupt(ChunkKey key) {
    try {
      ChunkVerification.verify(store(), store().find(key).orElseThrow());
      return false;
    } catch (ChunkRefusedException e) {
      return true;
    }
  }

  /// Flips one bit in up to `maxChunks` large chunks of a stopped node, largest first.
  public static void flipBytes(LocalCluster cluster, String name, int maxChunks) throws Exception {
    try (StoppedNode node = open(cluster, name)) {
      List<ChunkKey> largest =
          node.keys().stream()
              .flatMap(key -> node.find(key).stream())
              .filter(chunk -> chunk.length() > LARGE_BYTES)
              .sorted(Comparator.comparingInt(ChunkRecord::length).reversed())
              .limit(maxChunks)
              .map(ChunkRecord::key)
              .toList();
      BitRot.flip(node.store(), largest);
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
