package io.skerry.worker.task;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.PackSource;
import io.skerry.proto.rpc.PackTask;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.wire.PackMessages;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Reads the chunks of a pack task from replicas, shards or external stores, and verifies them
/// against their writers' digests. Thread-safe.
final class PackSources {
  private static final int OWN_REQUEST_BYTES = 1 << 20;

  private final PackTask task;
  private final CiphertextReader reader;
  private final StoreRegistry stores;
  private final Set<ChunkId> damaged = ConcurrentHashMap.newKeySet();

  /// The last part of another pack that was read. Chunks that share a pack share a request.
  private Optional<Span> span = Optional.empty();

  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  private record Span(PackRange range, byte[] bytes) {}

  PackSources(PackTask task, CiphertextReader reader, StoreRegistry stores) {
    this.task = task;
    this.reader = reader;
    this.stores = stores;
  }

  static ChunkId idOf(io.skerry.proto.rpc.ChunkId id) {
    return new ChunkId(id.getHigh(), id.getLow());
  }

  /// Returns the encrypted blocks of a chunk from any place but the task's own pack.
  ///
  /// @param failures receives the reasons if the result is empty
  Optional<List<ByteBuffer>> read(PackSource chunk, List<String> failures)
      throws InterruptedException {
    Optional<List<byte[]>> local = Optional.empty();
    if (chunk.hasReplicas()) {
      int blocks = BlockLayout.blocks(chunk.getLength(), task.getBlockBytes());
      var expected =
          new CiphertextReader.Expected(blocks, task.getBlockBytes(), chunk.getCiphertextDigest());
      local = reader.readAuthentic(locate(chunk.getReplicas()), expected, failures);
    }
    if (local.isEmpty() && chunk.getShardsCount() > 0) {
      local = readShards(chunk, failures);
    }
    if (local.isPresent()) {
      return local.map(blocks -> blocks.stream().map(ByteBuffer::wrap).toList());
    }
    return chunk.getCopiesList().stream()
        .filter(copy -> !copy.getPack().equals(task.getPack()))
        .flatMap(copy -> readCopy(chunk, PackMessages.fromProto(copy), failures).stream())
        .findFirst();
  }

  private LocatedChunk locate(ChunkGrant grant) {
    return LocatedChunk.of(List.of(grant), task.getNodesList()).getFirst();
  }

  /// Concatenates the data shards, and reconstructs those that cannot be read.
  private Optional<List<byte[]>> readShards(PackSource chunk, List<String> failures)
      throws InterruptedException {
    ErasureScheme scheme =
        new ErasureScheme(chunk.getDataShards(), chunk.getShardsCount() - chunk.getDataShards());
    int total = BlockLayout.blocks(chunk.getLength(), task.getBlockBytes());
    int blockBytes = ErasureScheme.shardBlockBytes(task.getBlockBytes());
    SortedMap<Integer, List<byte[]>> shards = new TreeMap<>();
    for (int i = 0; i < scheme.shards() && shards.size() < scheme.data(); i++) {
      int index = i;
      var expected =
          new CiphertextReader.Expected(scheme.blocksIn(total, i), blockBytes, ByteString.EMPTY);
      reader
          .readUnverified(locate(chunk.getShards(i)).members(), expected, List.of(), failures)
          .ifPresent(blocks -> shards.put(index, blocks));
    }
    if (shards.size() < scheme.data()) {
      return Optional.empty();
    }
    try {
      List<byte[]> blocks = new ArrayList<>();
      for (int i = 0; i < scheme.data(); i++) {
        blocks.addAll(
            shards.containsKey(i)
                ? shards.get(i)
                : ErasureCodingTask.computeShard(scheme, shards, i, scheme.blocksIn(total, i)));
      }
      if (CiphertextReader.hasDigest(blocks, task.getBlockBytes(), chunk.getCiphertextDigest())) {
        return Optional.of(blocks);
      }
      failures.add("the shards do not match the digest");
    } catch (IllegalArgumentException e) {
      failures.add("the shards are inconsistent: " + e.getMessage());
    }
    return Optional.empty();
  }

  private Optional<List<ByteBuffer>> readCopy(
      PackSource chunk, PackRange copy, List<String> failures) {
    try {
      Optional<List<ByteBuffer>> blocks = verify(chunk, ByteBuffer.wrap(entry(copy)));
      if (blocks.isEmpty()) {
        failures.add("its copy in pack " + copy.pack() + " is corrupt");
        damaged.add(copy.pack());
      }
      return blocks;
    } catch (StoreException e) {
      failures.add(e.getMessage());
      if (e.isDamage()) {
        damaged.add(copy.pack());
      }
      return Optional.empty();
    }
  }

  /// Returns a copy of an entry, so that it does not keep the rest of its pack in memory.
  private synchronized byte[] entry(PackRange copy) throws StoreException {
    if (copy.length() >= OWN_REQUEST_BYTES) {
      return stores
          .forReading(copy.store())
          .get(StoreKeys.pack(copy.pack()), copy.offset(), copy.length());
    }
    if (span.filter(it -> it.range().pack().equals(copy.pack())).isEmpty()) {
      List<PackRange> needed =
          task.getChunksList().stream()
              .flatMap(it -> it.getCopiesList().stream())
              .map(PackMessages::fromProto)
              .filter(it -> it.pack().equals(copy.pack()))
              .toList();
      int from = needed.stream().mapToInt(PackRange::offset).min().orElseThrow();
      int length = needed.stream().mapToInt(PackRange::end).max().orElseThrow() - from;
      byte[] bytes = stores.forReading(copy.store()).get(StoreKeys.pack(copy.pack()), from, length);
      span = Optional.of(new Span(new PackRange(copy.store(), copy.pack(), from, length), bytes));
    }
    int from = copy.offset() - span.orElseThrow().range().offset();
    return Arrays.copyOfRange(span.orElseThrow().bytes(), from, from + copy.length());
  }

  /// Returns the blocks of a chunk's entry, or empty if they are not those that its writer sent.
  Optional<List<ByteBuffer>> verify(PackSource chunk, ByteBuffer entry) {
    return PackFormat.blocks(entry, idOf(chunk.getChunk()), chunk.getLength(), task.getBlockBytes())
        .filter(blocks -> {
          CiphertextDigest.Hasher hasher =
              CiphertextReader.algorithmOf(chunk.getCiphertextDigest())
                  .hasher(task.getBlockBytes());
          blocks.forEach(
              it -> hasher.addBlock(it.array(), it.arrayOffset() + it.position(), it.remaining()));
          return ByteString.copyFrom(hasher.finish().toBytes()).equals(chunk.getCiphertextDigest());
        });
  }

  /// Returns the other packs that were found missing or corrupt.
  List<io.skerry.proto.rpc.ChunkId> damagedPacks() {
    return damaged.stream()
        .map(it ->
            io.skerry.proto.rpc.ChunkId.newBuilder().setHigh(it.high()).setLow(it.low()).build())
        .toList();
  }
}
