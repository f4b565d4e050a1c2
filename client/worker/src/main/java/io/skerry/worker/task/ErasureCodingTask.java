package io.skerry.worker.task;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.storage.ChunkUpload;
import io.skerry.client.internal.storage.EncryptedBlocks;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.UploadRequirements;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.CodeChunkRequest;
import io.skerry.proto.rpc.CodeTask;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.StripeRow;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Erasure-codes a chunk. Reads its encrypted blocks (the task carries no key), uploads the shards,
/// and reads every shard back before reporting success (P6).
final class ErasureCodingTask {
  private static final long MEMORY_WAIT_MILLIS = 10_000;
  private static final int FETCHES = 8;

  private final DataContext context;
  private final CodeTask task;
  private final ErasureScheme coding;
  private final int blocks;

  /// The expected size and checksum of a chunk or shard.
  ///
  /// @param checksum CRC-32C of all its encrypted blocks
  private record Written(int blocks, int blockBytes, int checksum) {}

  ErasureCodingTask(DataContext context, CodeTask task) throws SkerryException {
    this.context = context;
    this.task = task;
    try {
      this.coding = new ErasureScheme(task.getData(), task.getParity());
    } catch (IllegalArgumentException e) {
      throw unusable("this worker does not support the requested erasure scheme");
    }
    this.blocks = BlockLayout.blocks(task.getLength(), Math.max(1, task.getBlockBytes()));
    if (!coding.suits(task.getLength(), Math.max(1, task.getBlockBytes()))
        || task.getFragmentsCount() != coding.shards()
        || task.getWrittenCount() != coding.shards()) {
      throw unusable("the server sent an invalid task");
    }
  }

  /// Returns the length of the chunk.
  long bytes() {
    return task.getLength();
  }

  /// Writes the shards durably.
  ///
  /// @return the request that replaces the replicas with them, without group and request ID
  CodeChunkRequest write() throws SkerryException, InterruptedException {
    // Covers the chunk, its parity shards and the transport's buffers.
    long room = Math.min(context.budget().bytes(), 2L * task.getLength());
    if (!context.budget().take(room, MEMORY_WAIT_MILLIS)) {
      throw unusable("not enough memory");
    }
    try {
      List<List<byte[]>> shards = data();
      for (int i = coding.data(); i < coding.shards(); i++) {
        shards.add(sums(shards, i));
      }
      return CodeChunkRequest.newBuilder()
          .setChunk(task.getSource().getChunk())
          .addAllFragments(stored(shards))
          .build();
    } finally {
      context.budget().giveBack(room);
    }
  }

  /// Reads the chunk and splits its encrypted blocks, unmodified, into data shards.
  private List<List<byte[]>> data() throws SkerryException, InterruptedException {
    List<byte[]> all = agreed();
    List<List<byte[]>> shards = new ArrayList<>();
    for (int i = 0; i < coding.data(); i++) {
      shards.add(all.subList(coding.firstBlock(blocks, i), coding.firstBlock(blocks, i + 1)));
    }
    return shards;
  }

  /// Reads replicas until two are identical, unless the chunk has only one. A malicious node can
  /// alter blocks while preserving their CRCs, which cannot be detected without the key. Trusting
  /// one replica could therefore cause the good ones to be deleted.
  private List<byte[]> agreed() throws SkerryException, InterruptedException {
    LocatedChunk source = LocatedChunk.of(List.of(task.getSource()), task.getNodesList()).get(0);
    Written chunk = new Written(blocks, task.getBlockBytes(), task.getChecksum());
    Set<String> contradicted = new HashSet<>();
    List<String> said = new ArrayList<>();
    List<byte[]> last = List.of();
    for (ChunkReplica member : context.nodes().readOrder(source.members())) {
      Optional<List<byte[]>> copy = read(List.of(member), chunk, last, said);
      if (copy.isEmpty()) {
        continue;
      }
      if (task.getSource().getMembersCount() == 1
          || Arrays.deepEquals(copy.get().toArray(), last.toArray())) {
        return copy.get();
      }
      if (!last.isEmpty()) {
        contradicted.add(digest(last));
        if (contradicted.contains(digest(copy.get()))) {
          return copy.get();
        }
      }
      last = copy.get();
      said.add(member.name() + ": matches no other replica");
    }
    throw unusable("no two replicas match (" + String.join("; ", said) + ')');
  }

  /// Hashes a replica, including its block boundaries, so that it can be compared after it has left
  /// memory. Used only after a mismatch, because hashing costs more than the rest of the task.
  private static String digest(List<byte[]> copy) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] block : copy) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(block.length).flip());
        digest.update(block);
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }

  private List<byte[]> sums(List<List<byte[]>> data, int shard) {
    StripeRow row = new StripeRow(coding, shard, IntStream.range(0, coding.data()).toArray());
    List<byte[]> sums = new ArrayList<>();
    for (int i = 0; i < coding.blocksIn(blocks, shard); i++) {
      int at = i;
      ByteBuffer[] parts =
          data.stream()
              .limit(coding.data())
              .map(part -> ByteBuffer.wrap(at < part.size() ? part.get(at) : new byte[0]))
              .toArray(ByteBuffer[]::new);
      sums.add(row.block(parts).orElseThrow());
    }
    return sums;
  }

  /// Uploads all shards concurrently and verifies them by reading them back.
  private List<Receipt> stored(List<List<byte[]>> shards)
      throws SkerryException, InterruptedException {
    List<LocatedChunk> places = LocatedChunk.of(task.getFragmentsList(), task.getNodesList());
    List<ChunkUpload> uploads = new ArrayList<>();
    try {
      int blockBytes = ErasureScheme.shardBlockBytes(task.getBlockBytes());
      for (LocatedChunk place : places) {
        uploads.add(
            ChunkUpload.start(
                place,
                context.nodes(),
                new UploadRequirements(blockBytes, 1, /* allReceipts= */ true)));
      }
      List<ChunkUpload.Sum> sums = new ArrayList<>();
      for (int i = 0; i < uploads.size(); i++) {
        sums.add(send(shards.get(i), uploads.get(i), blockBytes));
      }
      List<Receipt> receipts = new ArrayList<>();
      for (ChunkUpload upload : uploads) {
        Optional<List<Receipt>> receipt = upload.receipts();
        if (receipt.isEmpty()) {
          throw unusable("shard upload failed (" + upload.failures() + ')');
        }
        receipts.add(receipt.get().get(0));
      }
      List<LocatedChunk> written = LocatedChunk.of(task.getWrittenList(), task.getNodesList());
      for (int i = 0; i < written.size(); i++) {
        List<String> said = new ArrayList<>();
        Written shard = new Written(shards.get(i).size(), blockBytes, sums.get(i).checksum());
        if (read(written.get(i).members(), shard, shards.get(i), said).isEmpty()) {
          throw unusable("shard " + i + " cannot be read back (" + said.get(0) + ')');
        }
      }
      return receipts;
    } finally {
      uploads.forEach(ChunkUpload::cancel);
    }
  }

  private static ChunkUpload.Sum send(List<byte[]> shard, ChunkUpload upload, int blockBytes)
      throws InterruptedException {
    CRC32C whole = new CRC32C();
    long bytes = 0;
    int number = 0;
    for (byte[] block : shard) {
      whole.update(block);
      bytes += block.length;
      int[] checksum = {BlockLayout.checksum(block)};
      BlockRun run = new BlockRun(number++, checksum, block, 0, block.length);
      if (!upload.send(run.withLengths(new int[] {block.length}))) {
        break; // receipts() reports the failure
      }
    }
    ChunkUpload.Sum sum =
        new ChunkUpload.Sum(shard.size() * blockBytes, (int) whole.getValue(), bytes);
    upload.end(sum);
    return sum;
  }

  /// Reads all encrypted blocks of a chunk and verifies their checksums.
  ///
  /// @param reusable blocks already in memory, or empty; identical blocks share these arrays
  /// @param failures receives the reason if the result is empty
  private Optional<List<byte[]>> read(
      List<ChunkReplica> members, Written chunk, List<byte[]> likely, List<String> failures)
      throws InterruptedException {
    CRC32C whole = new CRC32C();
    int count = chunk.blocks();
    int each = Math.max(1, FileRange.MAX_BYTES / chunk.blockBytes());
    List<byte[]> read = new ArrayList<>(count);
    Deque<BlockRequest> requests = new ArrayDeque<>();
    Deque<HedgedRead> races = new ArrayDeque<>();
    try {
      int planned = 0;
      while (read.size() < count) {
        while (planned < count && races.size() < FETCHES) {
          int next = Math.min(each, count - planned);
          BlockRequest request = new BlockRequest(members, planned, next, chunk.blockBytes());
          requests.add(request);
          races.add(HedgedRead.start(request, context.nodes()));
          planned += next;
        }
        EncryptedBlocks blocks = new EncryptedBlocks(requests.remove());
        if (!blocks.read(races.remove())) {
          failures.add(blocks.failures());
          return Optional.empty();
        }
        for (ByteBuffer block : blocks.all()) {
          byte[] bytes = likely.isEmpty() ? new byte[0] : likely.get(read.size());
          if (!block.equals(ByteBuffer.wrap(bytes))) {
            bytes = new byte[block.remaining()];
            block.get(bytes);
          }
          whole.update(bytes);
          read.add(bytes);
        }
      }
    } finally {
      races.forEach(HedgedRead::cancel);
    }
    if ((int) whole.getValue() != chunk.checksum()) {
      failures.add(members.get(0).name() + ": checksum mismatch");
      return Optional.empty();
    }
    return Optional.of(read);
  }

  private SkerryException unusable(String reason) {
    ChunkId id = task.getSource().getChunk();
    String chunk = new io.skerry.proto.types.ChunkId(id.getHigh(), id.getLow()).toString();
    return new SkerryException(
        ErrorCode.UNAVAILABLE, "", "cannot erasure-code chunk " + chunk + ": " + reason);
  }
}
