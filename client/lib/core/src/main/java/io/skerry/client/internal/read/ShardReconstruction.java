package io.skerry.client.internal.read;

import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.ShardLocations;
import io.skerry.client.internal.storage.CorruptionReport;
import io.skerry.client.internal.storage.EncryptedBlocks;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.ReadAttempt;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.StripeRow;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Reconstructs blocks of an unreadable shard from the same range of other shards. A slow shard
/// read is hedged by reading a spare shard.
final class ShardReconstruction {
  /// Bounds the search for intact shards. Covers all combinations of schemes up to rs-20-4.
  private static final int MAX_ATTEMPTS = 2_000;

  private final ShardLocations locations;
  private final int missingShard;
  private final int chunkBlocks;
  private final BlockRequest target;
  private final StorageNodeTracker nodes;
  private final HedgedRead direct;
  private final List<String> failures;
  private final Deque<Integer> candidates;
  private final Deque<ShardRead> inFlight = new ArrayDeque<>();

  /// Slow reads that are still in flight but no longer count toward the required number.
  private final Set<ShardRead> late = new HashSet<>();

  private final List<ShardData> arrived = new ArrayList<>();
  private int attempts;

  /// A shard read in flight.
  ///
  /// @param since start time, by `System.nanoTime()`
  private record ShardRead(int shard, EncryptedBlocks blocks, HedgedRead hedgedRead, long since) {}

  private record ShardData(int shard, List<ByteBuffer> blocks) {}

  /// Decrypts reconstructed blocks, which have the same form as a storage node's response.
  interface Decryptor {
    /// @return empty if authentication fails
    Optional<PlaintextRange> decrypt(BlockRun blocks) throws UnreadableBlockException;
  }

  /// @param direct the read of the missing shard itself; reconstruction stops if it succeeds or is
  ///   cancelled
  /// @param failures collects error messages
  ShardReconstruction(
      FileRange range, HedgedRead direct, StorageNodeTracker nodes, List<String> failures) {
    this.locations = range.dataExtent().located().erasureCoded().orElseThrow();
    this.missingShard = range.shard();
    this.chunkBlocks = range.chunkBlocks();
    this.target = range.request();
    this.direct = direct;
    this.nodes = nodes;
    this.failures = failures;
    this.candidates = rankCandidates();
  }

  /// Reconstructs and decrypts the range. A corrupt shard is detected only when decryption fails;
  /// further shards are then fetched one at a time, and each new combination is tried.
  ///
  /// @return empty if too few intact shards are readable
  Optional<PlaintextRange> read(Decryptor decryptor)
      throws UnreadableBlockException, InterruptedException {
    int needed = locations.scheme().data();
    try {
      for (int count = needed; attempts < MAX_ATTEMPTS && gather(count); count++) {
        Optional<PlaintextRange> plain = search(arrived, 0, decryptor);
        if (plain.isPresent()) {
          return plain;
        }
      }
      if (attempts > 0) {
        failures.add("the remaining shards are inconsistent");
      }
      return Optional.empty();
    } finally {
      if (arrived.size() >= needed) {
        late.forEach(read -> read.hedgedRead().finish());
      }
      inFlight.forEach(read -> read.hedgedRead().cancel());
    }
  }

  /// Tries every way to omit surplus shards from index `from` on. The last shard is never omitted,
  /// because the combinations without it have already failed.
  private Optional<PlaintextRange> search(List<ShardData> used, int from, Decryptor decryptor)
      throws UnreadableBlockException {
    if (used.size() == locations.scheme().data()) {
      attempts++;
      Optional<PlaintextRange> plain = decryptor.decrypt(decode(used));
      if (plain.isPresent()) {
        arrived.stream().filter(shard -> !used.contains(shard)).forEach(this::reportCorrupt);
      }
      return plain;
    }
    int last = locations.scheme().data() - 1;
    for (int i = from; i <= last && attempts < MAX_ATTEMPTS; i++) {
      List<ShardData> others = new ArrayList<>(used);
      others.remove(i);
      Optional<PlaintextRange> plain = search(others, i, decryptor);
      if (plain.isPresent()) {
        return plain;
      }
    }
    return Optional.empty();
  }

  private void reportCorrupt(ShardData shard) {
    for (ChunkReplica member : locations.shards().get(shard.shard()).members()) {
      nodes.markSuspect(member);
      CorruptionReport.send(member, nodes);
    }
  }

  /// Reads until `count` shards have arrived, and returns whether they did.
  private boolean gather(int count) throws InterruptedException {
    while (arrived.size() < count) {
      if (direct.isReady() || arrived.size() + inFlight.size() + candidates.size() < count) {
        return false;
      }
      if (arrived.size() + inFlight.size() - late.size() < count && !candidates.isEmpty()) {
        start(candidates.remove());
      } else {
        await(nextToAwait());
      }
    }
    return true;
  }

  private ShardRead nextToAwait() {
    return findCompleted()
        .or(() -> inFlight.stream().filter(read -> !late.contains(read)).findFirst())
        .orElseGet(inFlight::element);
  }

  private Optional<ShardRead> findCompleted() {
    return inFlight.stream().filter(read -> read.hedgedRead().isReady()).findFirst();
  }

  /// Waits until this read finishes or becomes slow, or another one completes.
  private void await(ShardRead read) throws InterruptedException {
    HedgedRead hedgedRead = read.hedgedRead();
    boolean spare = !candidates.isEmpty() && !late.contains(read);
    Optional<ReadAttempt> ended =
        spare ? hedgedRead.nextUnlessSlow(read.since()) : hedgedRead.next(read.since());
    if (ended.isPresent() && read.blocks().tryAccept(hedgedRead, ended.get())) {
      addShard(read.shard(), read.blocks().all());
      remove(read);
    } else if (hedgedRead.isExhausted()) {
      failures.add(read.blocks().failures());
      remove(read);
    } else if (spare && ended.isEmpty() && findCompleted().isEmpty()) {
      late.add(read);
    }
  }

  private void remove(ShardRead read) {
    inFlight.remove(read);
    late.remove(read);
  }

  /// Orders the other shards with those on healthy nodes first, and data before parity.
  private Deque<Integer> rankCandidates() {
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < locations.shards().size(); i++) {
      if (i != missingShard && !locations.shards().get(i).members().isEmpty()) {
        others.add(i);
      }
    }
    others.sort(
        Comparator.comparing(
            shard -> locations.shards().get(shard).members().stream().noneMatch(nodes::isHealthy)));
    return new ArrayDeque<>(others);
  }

  /// Starts reading the same stripe rows from another shard.
  private void start(int shard) {
    int available = locations.scheme().blocksIn(chunkBlocks, shard) - target.firstBlock();
    BlockRequest request =
        new BlockRequest(
            locations.shards().get(shard).members(),
            target.firstBlock(),
            Math.max(0, Math.min(available, target.blocks())),
            target.blockBytes());
    if (request.blocks() == 0) {
      addShard(shard, List.of());
      return;
    }
    HedgedRead hedgedRead =
        direct.startRelated(
            request, () -> findCompleted().filter(it -> it.shard() != shard).isPresent());
    inFlight.add(new ShardRead(shard, new EncryptedBlocks(request), hedgedRead, System.nanoTime()));
  }

  /// Records a shard, padding it with empty blocks if it is shorter than the range.
  private void addShard(int shard, List<ByteBuffer> sent) {
    List<ByteBuffer> blocks = new ArrayList<>(sent);
    while (blocks.size() < target.blocks()) {
      blocks.add(ByteBuffer.allocate(0));
    }
    arrived.add(new ShardData(shard, blocks));
  }

  /// @return no blocks if the shards have inconsistent lengths
  private BlockRun decode(List<ShardData> used) {
    int[] present = used.stream().mapToInt(ShardData::shard).toArray();
    StripeRow row = new StripeRow(locations.scheme(), missingShard, present);
    List<byte[]> decoded = new ArrayList<>();
    try {
      for (int i = 0; i < target.blocks(); i++) {
        int index = i;
        row.block(used.stream().map(read -> read.blocks().get(index)).toArray(ByteBuffer[]::new))
            .ifPresent(decoded::add);
      }
    } catch (IllegalArgumentException e) {
      decoded.clear();
    }
    return toBlockRun(decoded);
  }

  private BlockRun toBlockRun(List<byte[]> blocks) {
    int[] lengths = blocks.stream().mapToInt(block -> block.length).toArray();
    int[] checksums = blocks.stream().mapToInt(BlockLayout::checksum).toArray();
    ByteBuffer all = ByteBuffer.allocate(blocks.stream().mapToInt(block -> block.length).sum());
    blocks.forEach(all::put);
    return new BlockRun(target.firstBlock(), checksums, all.array(), 0, all.capacity())
        .withLengths(lengths);
  }
}
