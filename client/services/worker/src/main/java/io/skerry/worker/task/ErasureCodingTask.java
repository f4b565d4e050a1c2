package io.skerry.worker.task;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.client.internal.storage.UploadRequirements;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.NewShard;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.CiphertextDigest.Algorithm;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.StripeRow;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Erasure-codes a chunk. Reads its encrypted blocks (the task carries no key), uploads the shards,
/// and reads every shard back before reporting success (P6).
final class ErasureCodingTask {
  private static final long MEMORY_WAIT_MILLIS = 10_000;

  private final DataContext context;
  private final CiphertextReader reader;
  private final EncodeTask task;
  private final ErasureScheme scheme;
  private final int blocks;

  ErasureCodingTask(DataContext context, EncodeTask task) throws SkerryException {
    this.context = context;
    this.reader = new CiphertextReader(context.nodes());
    this.task = task;
    try {
      this.scheme = new ErasureScheme(task.getDataShards(), task.getParityShards());
    } catch (IllegalArgumentException e) {
      throw taskFailure("this worker does not support the requested erasure scheme");
    }
    this.blocks = BlockLayout.blocks(task.getLength(), Math.max(1, task.getBlockBytes()));
    if (task.getLength() <= 0
        || task.getBlockBytes() <= 0
        || task.getWriteGrantsCount() != scheme.shards()
        || task.getReadGrantsCount() != scheme.shards()) {
      throw taskFailure("the server sent an invalid task");
    }
  }

  /// Returns the length of the chunk.
  long bytes() {
    return task.getLength();
  }

  /// Writes the shards durably.
  ///
  /// @return the request that replaces the replicas with them, without group and request ID
  CommitShardsRequest write() throws SkerryException, InterruptedException {
    // Covers the chunk, its parity shards and the transport's buffers.
    long reservedBytes = Math.min(context.budget().bytes(), 2L * task.getLength());
    if (!context.budget().acquire(reservedBytes, MEMORY_WAIT_MILLIS)) {
      throw taskFailure("not enough memory");
    }
    try {
      List<List<byte[]>> shards = readDataShards();
      SortedMap<Integer, List<byte[]>> data = new TreeMap<>();
      shards.forEach(shard -> data.put(data.size(), shard));
      for (int i = scheme.data(); i < scheme.shards(); i++) {
        shards.add(computeShard(scheme, data, i, scheme.blocksIn(blocks, i)));
      }
      return CommitShardsRequest.newBuilder()
          .setChunk(task.getSource().getChunk())
          .addAllShards(uploadAndVerify(shards))
          .build();
    } finally {
      context.budget().release(reservedBytes);
    }
  }

  /// Reads the chunk and splits its encrypted blocks, unmodified, into data shards. Some are empty
  /// if the chunk has fewer blocks than data shards.
  private List<List<byte[]>> readDataShards() throws SkerryException, InterruptedException {
    LocatedChunk source = LocatedChunk.of(List.of(task.getSource()), task.getNodesList()).get(0);
    var chunk =
        new CiphertextReader.Expected(blocks, task.getBlockBytes(), task.getCiphertextDigest());
    List<String> failures = new ArrayList<>();
    List<byte[]> all =
        reader
            .readAuthentic(source, chunk, failures)
            .orElseThrow(() ->
                taskFailure("no intact replica is readable (" + String.join("; ", failures) + ')'));
    List<List<byte[]>> shards = new ArrayList<>();
    for (int i = 0; i < scheme.data(); i++) {
      shards.add(all.subList(scheme.firstBlock(blocks, i), scheme.firstBlock(blocks, i + 1)));
    }
    return shards;
  }

  /// Computes the first `count` blocks of a shard.
  ///
  /// @param sources as many other shards as the scheme has data shards, by index
  /// @throws IllegalArgumentException if they do not belong together
  static List<byte[]> computeShard(
      ErasureScheme scheme, SortedMap<Integer, List<byte[]>> sources, int shard, int count) {
    StripeRow row =
        new StripeRow(
            scheme, shard, sources.keySet().stream().mapToInt(Integer::intValue).toArray());
    List<byte[]> computed = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int blockIndex = i;
      ByteBuffer[] parts =
          sources.values().stream()
              .map(part ->
                  ByteBuffer.wrap(blockIndex < part.size() ? part.get(blockIndex) : new byte[0]))
              .toArray(ByteBuffer[]::new);
      computed.add(
          row.block(parts).orElseThrow(() -> new IllegalArgumentException("a block is missing")));
    }
    return computed;
  }

  /// Uploads all shards concurrently and verifies them by reading them back.
  private List<NewShard> uploadAndVerify(List<List<byte[]>> shards)
      throws SkerryException, InterruptedException {
    List<LocatedChunk> targets = LocatedChunk.of(task.getWriteGrantsList(), task.getNodesList());
    List<ChunkUpload> uploads = new ArrayList<>();
    try {
      int blockBytes = ErasureScheme.shardBlockBytes(task.getBlockBytes());
      for (LocatedChunk target : targets) {
        uploads.add(
            ChunkUpload.start(
                target,
                context.nodes(),
                new UploadRequirements(
                    blockBytes, WriteQuorum.of(1), /* waitForAllReplicas= */ true)));
      }

      for (int i = 0; i < uploads.size(); i++) {
        send(shards.get(i), uploads.get(i), blockBytes);
      }
      List<Receipt> receipts = new ArrayList<>();
      for (ChunkUpload upload : uploads) {
        Optional<List<Receipt>> receipt = upload.awaitReceipts();
        if (receipt.isEmpty()) {
          throw taskFailure("shard upload failed (" + upload.failures() + ')');
        }
        receipts.add(receipt.get().get(0));
      }
      List<NewShard> verified = new ArrayList<>();
      List<LocatedChunk> written = LocatedChunk.of(task.getReadGrantsList(), task.getNodesList());
      for (int i = 0; i < written.size(); i++) {
        List<String> failures = new ArrayList<>();
        var shard =
            new CiphertextReader.Expected(
                shards.get(i).size(),
                blockBytes,
                CiphertextReader.digest(shards.get(i), blockBytes, Algorithm.fastest()));
        if (reader.read(written.get(i).members(), shard, shards.get(i), failures).isEmpty()) {
          throw taskFailure("shard " + i + " cannot be read back (" + failures.get(0) + ')');
        }
        verified.add(
            NewShard.newBuilder()
                .setReceipt(receipts.get(i))
                .setCiphertextDigest(shard.digest())
                .build());
      }
      return verified;
    } finally {
      uploads.forEach(ChunkUpload::cancel);
    }
  }

  private static void send(List<byte[]> shard, ChunkUpload upload, int blockBytes)
      throws InterruptedException {
    CRC32C chunkCrc = new CRC32C();
    long bytes = 0;
    int number = 0;
    for (byte[] block : shard) {
      chunkCrc.update(block);
      bytes += block.length;
      int[] checksum = {BlockLayout.checksum(block)};
      BlockRun run = new BlockRun(number++, checksum, block, 0, block.length);
      if (!upload.send(run.withLengths(new int[] {block.length}))) {
        break; // awaitReceipts() reports the failure
      }
    }
    ChunkUpload.Summary sum =
        new ChunkUpload.Summary(shard.size() * blockBytes, (int) chunkCrc.getValue(), bytes);
    upload.end(sum);
  }

  private SkerryException taskFailure(String reason) {
    ChunkId id = task.getSource().getChunk();
    String chunk = new io.skerry.proto.types.ChunkId(id.getHigh(), id.getLow()).toString();
    return new SkerryException(
        ErrorCode.UNAVAILABLE, "", "cannot erasure-code chunk " + chunk + ": " + reason);
  }
}
