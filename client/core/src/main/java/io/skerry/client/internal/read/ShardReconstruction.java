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
  private final ShardLocations places;
  private final int missing;
  private final int chunkBlocks;
  private final BlockRequest wanted;
  private final StorageNodeTracker nodes;
  private final HedgedRead direct;
  private final List<String> failures;
  private final Deque<Integer> order;
  private final Deque<Part> underWay = new ArrayDeque<>();

  /// Slow reads that are still in flight but no longer count toward the required number.
  private final Set<Part> late = new HashSet<>();

  private final List<Arrived> arrived = new ArrayList<>();

  /// A shard read in flight.
  ///
  /// @param since start time, by `System.nanoTime()`
  private record Part(int shard, EncryptedBlocks blocks, HedgedRead race, long since) {}

  private record Arrived(int shard, List<ByteBuffer> blocks) {}

  /// Decrypts reconstructed blocks, which have the same form as a storage node's response.
  interface Opener {
    /// @return empty if authentication fails
    Optional<PlaintextRange> open(BlockRun blocks) throws UnreadableBlockException;
  }

  /// @param direct the read of the missing shard itself; reconstruction stops if it succeeds or is
  ///   cancelled
  /// @param failures collects error messages
  ShardReconstruction(
      FileRange range, HedgedRead direct, StorageNodeTracker nodes, List<String> failures) {
    this.places = range.run().placed().coded().orElseThrow();
    this.missing = range.shard();
    this.chunkBlocks = range.chunkBlocks();
    this.wanted = range.request();
    this.direct = direct;
    this.nodes = nodes;
    this.failures = failures;
    this.order = order();
  }

  /// Reconstructs and decrypts the range. A corrupt shard is detected only when decryption fails;
  /// one more shard is then fetched, and each of the others is excluded in turn.
  ///
  /// @return empty if too few intact shards are readable
  Optional<PlaintextRange> read(Opener opener)
      throws UnreadableBlockException, InterruptedException {
    int needed = places.coding().data();
    try {
      if (!gather(needed)) {
        return Optional.empty();
      }
      Optional<PlaintextRange> plain = opener.open(made(arrived));
      if (plain.isPresent()) {
        return plain;
      }
      failures.add("the remaining shards are inconsistent");
      return gather(needed + 1) ? withoutOne(opener) : Optional.empty();
    } finally {
      if (arrived.size() >= needed) {
        late.forEach(part -> part.race().won());
      }
      underWay.forEach(part -> part.race().cancel());
    }
  }

  private Optional<PlaintextRange> withoutOne(Opener opener) throws UnreadableBlockException {
    for (Arrived suspect : arrived.subList(0, arrived.size() - 1)) {
      List<Arrived> others =
          arrived.stream().filter(part -> part.shard() != suspect.shard()).toList();
      Optional<PlaintextRange> plain = opener.open(made(others));
      if (plain.isPresent()) {
        for (ChunkReplica member : places.shards().get(suspect.shard()).members()) {
          nodes.failed(member);
          CorruptionReport.send(member, nodes);
        }
        return plain;
      }
    }
    return Optional.empty();
  }

  /// Reads until `count` shards have arrived, and returns whether they did.
  private boolean gather(int count) throws InterruptedException {
    while (arrived.size() < count) {
      if (direct.decided() || arrived.size() + underWay.size() + order.size() < count) {
        return false;
      }
      if (arrived.size() + underWay.size() - late.size() < count && !order.isEmpty()) {
        start(order.remove());
      } else {
        await(mostPromising());
      }
    }
    return true;
  }

  private Part mostPromising() {
    return answered()
        .or(() -> underWay.stream().filter(part -> !late.contains(part)).findFirst())
        .orElseGet(underWay::element);
  }

  private Optional<Part> answered() {
    return underWay.stream().filter(part -> part.race().decided()).findFirst();
  }

  /// Waits until this read finishes or becomes slow, or another one completes.
  private void await(Part part) throws InterruptedException {
    HedgedRead race = part.race();
    boolean spare = !order.isEmpty() && !late.contains(part);
    Optional<ReadAttempt> ended =
        spare ? race.nextUnlessSlow(part.since()) : race.next(part.since());
    if (ended.isPresent() && part.blocks().take(race, ended.get())) {
      arrive(part.shard(), part.blocks().all());
      forget(part);
    } else if (race.spent()) {
      failures.add(part.blocks().failures());
      forget(part);
    } else if (spare && ended.isEmpty() && answered().isEmpty()) {
      late.add(part);
    }
  }

  private void forget(Part part) {
    underWay.remove(part);
    late.remove(part);
  }

  /// Orders the other shards with those on healthy nodes first, and data before parity.
  private Deque<Integer> order() {
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < places.shards().size(); i++) {
      if (i != missing && !places.shards().get(i).members().isEmpty()) {
        others.add(i);
      }
    }
    others.sort(
        Comparator.comparing(
            shard -> places.shards().get(shard).members().stream().noneMatch(nodes::seemsWell)));
    return new ArrayDeque<>(others);
  }

  /// Starts reading the same stripe rows from another shard.
  private void start(int shard) {
    int there = places.coding().blocksIn(chunkBlocks, shard) - wanted.firstBlock();
    BlockRequest request =
        new BlockRequest(
            places.shards().get(shard).members(),
            wanted.firstBlock(),
            Math.max(0, Math.min(there, wanted.blocks())),
            wanted.blockBytes());
    if (request.blocks() == 0) {
      arrive(shard, List.of());
      return;
    }
    HedgedRead race =
        direct.beside(request, () -> answered().filter(it -> it.shard() != shard).isPresent());
    underWay.add(new Part(shard, new EncryptedBlocks(request), race, System.nanoTime()));
  }

  /// Records a shard, padding it with empty blocks if it is shorter than the range.
  private void arrive(int shard, List<ByteBuffer> sent) {
    List<ByteBuffer> blocks = new ArrayList<>(sent);
    while (blocks.size() < wanted.blocks()) {
      blocks.add(ByteBuffer.allocate(0));
    }
    arrived.add(new Arrived(shard, blocks));
  }

  /// @return no blocks if the shards have inconsistent lengths
  private BlockRun made(List<Arrived> used) {
    int[] present = used.stream().mapToInt(Arrived::shard).toArray();
    StripeRow row = new StripeRow(places.coding(), missing, present);
    List<byte[]> made = new ArrayList<>();
    try {
      for (int i = 0; i < wanted.blocks(); i++) {
        int at = i;
        row.block(used.stream().map(part -> part.blocks().get(at)).toArray(ByteBuffer[]::new))
            .ifPresent(made::add);
      }
    } catch (IllegalArgumentException e) {
      made.clear();
    }
    return run(made);
  }

  private BlockRun run(List<byte[]> blocks) {
    int[] lengths = blocks.stream().mapToInt(block -> block.length).toArray();
    int[] checksums = blocks.stream().mapToInt(BlockLayout::checksum).toArray();
    ByteBuffer all = ByteBuffer.allocate(blocks.stream().mapToInt(block -> block.length).sum());
    blocks.forEach(all::put);
    return new BlockRun(wanted.firstBlock(), checksums, all.array(), 0, all.capacity())
        .withLengths(lengths);
  }
}
