package io.skerry.worker.task;

import com.google.protobuf.ByteString;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.client.internal.storage.CorruptionReport;
import io.skerry.client.internal.storage.EncryptedBlocks;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.UploadRequirements;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.CommitShardsRequest;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.NewShard;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.StripeRow;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Erasure-codes a chunk. Reads its encrypted blocks (the task carries no key), uploads the shards,
/// and reads every shard back before reporting success (P6).
final class ErasureCodingTask {
  private static final long MEMORY_WAIT_MILLIS = 10_000;
  private static final int MAX_CONCURRENT_READS = 8;

  private final DataContext context;
  private final EncodeTask task;
  private final ErasureScheme scheme;
  private final int blocks;

  /// The expected size and ciphertext digest of a chunk or shard.
  private record ExpectedChunk(int blocks, int blockBytes, ByteString digest) {}

  ErasureCodingTask(DataContext context, EncodeTask task) throws SkerryException {
    this.context = context;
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
      for (int i = scheme.data(); i < scheme.shards(); i++) {
        shards.add(computeParity(shards, i));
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
    List<byte[]> all = readAuthenticReplica();
    List<List<byte[]>> shards = new ArrayList<>();
    for (int i = 0; i < scheme.data(); i++) {
      shards.add(all.subList(scheme.firstBlock(blocks, i), scheme.firstBlock(blocks, i + 1)));
    }
    return shards;
  }

  /// Reads replicas until one matches the writer's digest. A malicious node can alter blocks while
  /// preserving their CRCs.
  private List<byte[]> readAuthenticReplica() throws SkerryException, InterruptedException {
    LocatedChunk source = LocatedChunk.of(List.of(task.getSource()), task.getNodesList()).get(0);
    ExpectedChunk chunk =
        new ExpectedChunk(blocks, task.getBlockBytes(), task.getCiphertextDigest());
    List<String> failures = new ArrayList<>();
    for (ChunkReplica member : context.nodes().readOrder(source.members())) {
      Optional<List<byte[]>> replica = read(List.of(member), chunk, List.of(), failures);
      if (replica.isPresent()) {
        return replica.get();
      }
    }
    throw taskFailure("no intact replica is readable (" + String.join("; ", failures) + ')');
  }

  private static ByteString digest(List<byte[]> blocks, int blockBytes) {
    CiphertextDigest.Hasher hasher = CiphertextDigest.hasher(blockBytes);
    blocks.forEach(block -> hasher.addBlock(block, 0, block.length));
    return ByteString.copyFrom(hasher.finish().toBytes());
  }

  private List<byte[]> computeParity(List<List<byte[]>> data, int shard) {
    StripeRow row = new StripeRow(scheme, shard, IntStream.range(0, scheme.data()).toArray());
    List<byte[]> parity = new ArrayList<>();
    for (int i = 0; i < scheme.blocksIn(blocks, shard); i++) {
      int blockIndex = i;
      ByteBuffer[] parts =
          data.stream()
              .limit(scheme.data())
              .map(
                  part ->
                      ByteBuffer.wrap(
                          blockIndex < part.size() ? part.get(blockIndex) : new byte[0]))
              .toArray(ByteBuffer[]::new);
      parity.add(row.block(parts).orElseThrow());
    }
    return parity;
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
                new UploadRequirements(blockBytes, 1, /* waitForAllReplicas= */ true)));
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
        ExpectedChunk shard =
            new ExpectedChunk(shards.get(i).size(), blockBytes, digest(shards.get(i), blockBytes));
        if (read(written.get(i).members(), shard, shards.get(i), failures).isEmpty()) {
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

  /// Reads all encrypted blocks of a chunk and verifies their digest.
  ///
  /// @param reusable the expected blocks, or empty if unknown; identical blocks share these arrays
  /// @param failures receives the reason if the result is empty
  private Optional<List<byte[]>> read(
      List<ChunkReplica> members, ExpectedChunk chunk, List<byte[]> reusable, List<String> failures)
      throws InterruptedException {
    int count = chunk.blocks();
    int blocksPerRead = Math.max(1, FileRange.MAX_BYTES / chunk.blockBytes());
    List<byte[]> read = new ArrayList<>(count);
    Deque<BlockRequest> requests = new ArrayDeque<>();
    Deque<HedgedRead> pendingReads = new ArrayDeque<>();
    try {
      int planned = 0;
      while (read.size() < count) {
        while (planned < count && pendingReads.size() < MAX_CONCURRENT_READS) {
          int next = Math.min(blocksPerRead, count - planned);
          BlockRequest request = new BlockRequest(members, planned, next, chunk.blockBytes());
          requests.add(request);
          pendingReads.add(HedgedRead.start(request, context.nodes()));
          planned += next;
        }
        EncryptedBlocks blocks = new EncryptedBlocks(requests.remove());
        if (!blocks.read(pendingReads.remove())) {
          failures.add(blocks.failures());
          return Optional.empty();
        }
        for (ByteBuffer block : blocks.all()) {
          byte[] bytes = reusable.isEmpty() ? new byte[0] : reusable.get(read.size());
          if (!block.equals(ByteBuffer.wrap(bytes))) {
            bytes = new byte[block.remaining()];
            block.get(bytes);
          }

          read.add(bytes);
        }
      }
    } finally {
      pendingReads.forEach(HedgedRead::cancel);
    }
    // Blocks that equal the expected ones share their arrays and need no hashing.
    if (!read.equals(reusable) && !digest(read, chunk.blockBytes()).equals(chunk.digest())) {
      context.nodes().markSuspect(members.get(0));
      CorruptionReport.send(members.get(0), context.nodes());
      failures.add(members.get(0).name() + ": digest mismatch");
      return Optional.empty();
    }
    return Optional.of(read);
  }

  private SkerryException taskFailure(String reason) {
    ChunkId id = task.getSource().getChunk();
    String chunk = new io.skerry.proto.types.ChunkId(id.getHigh(), id.getLow()).toString();
    return new SkerryException(
        ErrorCode.UNAVAILABLE, "", "cannot erasure-code chunk " + chunk + ": " + reason);
  }
}
