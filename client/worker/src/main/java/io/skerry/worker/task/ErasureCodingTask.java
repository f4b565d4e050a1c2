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

/// Cuts a chunk into fragments, by what a worker's task brings along: reads its sealed blocks,
/// which nothing here can open, writes the fragments, and reads all of them back before it says
/// that they are there.
final class ErasureCodingTask {
  private static final long MEMORY_WAIT_MILLIS = 10_000;
  private static final int FETCHES = 8;

  private final DataContext context;
  private final CodeTask task;
  private final ErasureScheme coding;
  private final int blocks;

  /// What is known of a chunk or fragment.
  ///
  /// @param checksum of all its sealed blocks
  private record Written(int blocks, int blockBytes, int checksum) {}

  ErasureCodingTask(DataContext context, CodeTask task) throws SkerryException {
    this.context = context;
    this.task = task;
    try {
      this.coding = new ErasureScheme(task.getData(), task.getParity());
    } catch (IllegalArgumentException e) {
      throw unusable("the server knows a coding that is none here");
    }
    this.blocks = BlockLayout.blocks(task.getLength(), Math.max(1, task.getBlockBytes()));
    if (!coding.suits(task.getLength(), Math.max(1, task.getBlockBytes()))
        || task.getFragmentsCount() != coding.shards()
        || task.getWrittenCount() != coding.shards()) {
      throw unusable("the server sent a task that cannot be done");
    }
  }

  /// Bytes of the chunk.
  long bytes() {
    return task.getLength();
  }

  /// Makes the fragments durable.
  ///
  /// @return what puts them into the place of the copies, without group and number
  CodeChunkRequest write() throws SkerryException, InterruptedException {
    // The chunk, its sums, and what connections hold of both.
    long room = Math.min(context.budget().bytes(), 2L * task.getLength());
    if (!context.budget().take(room, MEMORY_WAIT_MILLIS)) {
      throw unusable("there is no memory for it");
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

  /// The sealed blocks of the chunk by fragment, whole and as they were written.
  private List<List<byte[]>> data() throws SkerryException, InterruptedException {
    List<byte[]> all = agreed();
    List<List<byte[]>> shards = new ArrayList<>();
    for (int i = 0; i < coding.data(); i++) {
      shards.add(all.subList(coding.firstBlock(blocks, i), coding.firstBlock(blocks, i + 1)));
    }
    return shards;
  }

  /// What two members have alike, or the only one. A node can change blocks so that no checksum
  /// does, and without a key nothing else shows that: on its word alone the good copies would go.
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
      said.add(member.name() + ": no other has sent the same");
    }
    throw unusable("no two of its copies agree (" + String.join("; ", said) + ')');
  }

  /// Stands for a copy while the next two are in memory; it costs more than all else that is done
  /// with a chunk here. Where blocks end counts, too.
  private static String digest(List<byte[]> copy) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] block : copy) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(block.length).flip());
        digest.update(block);
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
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

  /// Sends all fragments at the same time, and reads them back.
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
          throw unusable("a fragment was not taken (" + upload.failures() + ')');
        }
        receipts.add(receipt.get().get(0));
      }
      List<LocatedChunk> written = LocatedChunk.of(task.getWrittenList(), task.getNodesList());
      for (int i = 0; i < written.size(); i++) {
        List<String> said = new ArrayList<>();
        Written shard = new Written(shards.get(i).size(), blockBytes, sums.get(i).checksum());
        if (read(written.get(i).members(), shard, shards.get(i), said).isEmpty()) {
          throw unusable("fragment " + i + " cannot be read back (" + said.get(0) + ')');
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
        break; // it shows when receipts are waited for
      }
    }
    ChunkUpload.Sum sum =
        new ChunkUpload.Sum(shard.size() * blockBytes, (int) whole.getValue(), bytes);
    upload.end(sum);
    return sum;
  }

  /// All blocks of a chunk, sealed as they are, each checked.
  ///
  /// @param likely blocks that are in memory already, or none; those that come again take no more
  /// @param failures gets the reason if the answer is empty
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
      failures.add(members.get(0).name() + ": not what was written");
      return Optional.empty();
    }
    return Optional.of(read);
  }

  private SkerryException unusable(String reason) {
    ChunkId id = task.getSource().getChunk();
    String chunk = new io.skerry.proto.types.ChunkId(id.getHigh(), id.getLow()).toString();
    return new SkerryException(
        ErrorCode.UNAVAILABLE, "", "chunk " + chunk + " stays in copies: " + reason);
  }
}
