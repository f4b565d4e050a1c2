package io.skerry.client.data;

import io.skerry.proto.bulk.BlockRun;
import io.skerry.proto.types.CodedRow;
import io.skerry.proto.types.SealedLayout;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Blocks of a fragment that cannot be read, made of the same stretch of others.
final class FragmentRecovery {
  private final CodedPlaces places;
  private final int missing;
  private final int chunkBlocks;
  private final BlockRequest wanted;
  private final StorageNodes nodes;
  private final ReadRace direct;
  private final List<String> failures;
  private final Deque<Integer> order;
  private final Deque<Part> underWay = new ArrayDeque<>();
  private final List<Arrived> arrived = new ArrayList<>();

  /// A fragment on its way here.
  private record Part(int fragment, SealedBlocks blocks, Optional<ReadRace> race) {}

  private record Arrived(int fragment, List<ByteBuffer> blocks) {}

  /// Opens blocks, as the storage node with their fragment would send them.
  interface Opener {
    /// @return empty if they are not what was sealed
    Optional<PlainRange> open(BlockRun blocks) throws UnreadableBlockException;
  }

  /// @param direct asks for the fragment itself; all ends here when that is decided
  /// @param failures gets what went wrong
  FragmentRecovery(FileRange range, ReadRace direct, StorageNodes nodes, List<String> failures) {
    this.places = range.run().placed().coded().orElseThrow();
    this.missing = range.fragment();
    this.chunkBlocks = range.chunkBlocks();
    this.wanted = range.request();
    this.direct = direct;
    this.nodes = nodes;
    this.failures = failures;
    this.order = order();
  }

  /// Only the result shows that a node has sent wrong bytes: then one more fragment is fetched, and
  /// each of the others is left out in turn.
  ///
  /// @return empty if too few fragments can be read
  Optional<PlainRange> read(Opener opener) throws UnreadableBlockException, InterruptedException {
    int needed = places.coding().data();
    try {
      if (!gather(needed)) {
        return Optional.empty();
      }
      Optional<PlainRange> plain = opener.open(made(arrived));
      if (plain.isPresent()) {
        return plain;
      }
      failures.add("the other fragments do not belong together");
      return gather(needed + 1) ? withoutOne(opener) : Optional.empty();
    } finally {
      underWay.forEach(part -> part.race().ifPresent(ReadRace::cancel));
    }
  }

  private Optional<PlainRange> withoutOne(Opener opener) throws UnreadableBlockException {
    for (Arrived doubted : arrived.subList(0, arrived.size() - 1)) {
      List<Arrived> others =
          arrived.stream().filter(part -> part.fragment() != doubted.fragment()).toList();
      Optional<PlainRange> plain = opener.open(made(others));
      if (plain.isPresent()) {
        for (ChunkMember member : places.fragments().get(doubted.fragment()).members()) {
          nodes.failed(member);
          DoubtReport.send(member, nodes);
        }
        return plain;
      }
    }
    return Optional.empty();
  }

  /// Whether so many fragments have arrived.
  private boolean gather(int count) throws InterruptedException {
    while (arrived.size() < count) {
      if (direct.decided() || arrived.size() + underWay.size() + order.size() < count) {
        return false;
      }
      while (arrived.size() + underWay.size() < count) {
        underWay.add(start(order.remove()));
      }
      Part part = underWay.element();
      blocks(part).ifPresent(blocks -> arrived.add(new Arrived(part.fragment(), blocks)));
      underWay.remove().race().ifPresent(ReadRace::cancel);
    }
    return true;
  }

  /// The other fragments, those of nodes that seem well first; sums last, since they need decoding
  /// in any case but are as good.
  private Deque<Integer> order() {
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < places.fragments().size(); i++) {
      if (i != missing && !places.fragments().get(i).members().isEmpty()) {
        others.add(i);
      }
    }
    others.sort(
        Comparator.comparing(
            fragment ->
                places.fragments().get(fragment).members().stream().noneMatch(nodes::seemsWell)));
    return new ArrayDeque<>(others);
  }

  /// Asks for the stretch of a fragment that is in the same rows.
  private Part start(int fragment) {
    int there = places.coding().blocksIn(chunkBlocks, fragment) - wanted.firstBlock();
    BlockRequest request =
        new BlockRequest(
            places.fragments().get(fragment).members(),
            wanted.firstBlock(),
            Math.max(0, Math.min(there, wanted.blocks())),
            wanted.blockBytes());
    return new Part(
        fragment,
        new SealedBlocks(request),
        request.blocks() == 0 ? Optional.empty() : Optional.of(direct.beside(request)));
  }

  /// The blocks of a part, each of those that it has not without bytes.
  private Optional<List<ByteBuffer>> blocks(Part part) throws InterruptedException {
    if (part.race().isPresent() && !part.blocks().read(part.race().get())) {
      failures.add(part.blocks().failures());
      return Optional.empty();
    }
    List<ByteBuffer> blocks = new ArrayList<>(part.blocks().all());
    while (blocks.size() < wanted.blocks()) {
      blocks.add(ByteBuffer.allocate(0));
    }
    return Optional.of(blocks);
  }

  /// @return no blocks if the fragments do not even fit by their lengths
  private BlockRun made(List<Arrived> used) {
    int[] present = used.stream().mapToInt(Arrived::fragment).toArray();
    CodedRow row = new CodedRow(places.coding(), missing, present);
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
    int[] checksums = blocks.stream().mapToInt(SealedLayout::checksum).toArray();
    ByteBuffer all = ByteBuffer.allocate(blocks.stream().mapToInt(block -> block.length).sum());
    blocks.forEach(all::put);
    return new BlockRun(wanted.firstBlock(), checksums, all.array(), 0, all.capacity())
        .withLengths(lengths);
  }
}
