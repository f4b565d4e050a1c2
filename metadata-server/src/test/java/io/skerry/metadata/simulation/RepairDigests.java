package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.command.replication.RecordInconsistencies;
import io.skerry.metadata.maintenance.antientropy.ChunkDifference;
import io.skerry.metadata.maintenance.antientropy.ChunkDigestIndex;
import io.skerry.metadata.maintenance.antientropy.DigestProbe;
import io.skerry.metadata.maintenance.antientropy.DigestResult;
import io.skerry.metadata.maintenance.antientropy.DigestSnapshot;
import io.skerry.metadata.maintenance.antientropy.NodeVerifier;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.simulation.RepairDisks.Disk;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/// The comparison of the disks of a simulated cluster with the rows of its data group: a leader
/// whose picture lags behind, questions and answers that are late or lost, changes of leader, nodes
/// that lose chunks and get others behind everybody's back. Whenever a divergence is found there
/// must be one.
final class RepairDigests {
  private static final int MAX_ROWS = 5;
  private static final int MAX_LISTED = 4;
  private static final long SECOND = 1_000_000_000L;

  private final Random random;
  private final Scene data;
  private final RepairDisks disks;
  private final RepairFiles files;
  private final Map<ChunkId, Integer> placed = new TreeMap<>();
  private final Map<Integer, NodeVerifier> watches = new TreeMap<>();
  private final Map<Integer, List<DigestProbe>> asked = new TreeMap<>();
  private final Map<Integer, Said> said = new TreeMap<>();
  private final Map<Integer, Boolean> differed = new TreeMap<>();
  private ChunkDigestIndex book = new ChunkDigestIndex();
  private MemoryStore before = new MemoryStore();
  private Optional<DigestSnapshot> picture = Optional.empty();
  private long number;
  private long nanos;

  /// A heartbeat on its way.
  ///
  /// @param differs whether the disk differed from the rows at that moment, or the node may say so
  private record Said(List<Integer> holds, List<DigestResult> responses, boolean differs) {}

  RepairDigests(Random random, Scene data, RepairDisks disks, RepairFiles files) {
    this.random = random;
    this.data = data;
    this.disks = disks;
    this.files = files;
  }

  /// Remembers in which placement group chunks were given out.
  void notePlaces() {
    for (Allocation row : data.store().all(Allocation.class)) {
      if (row.isChunk()) {
        placed.put(row.chunk(), row.pg());
      }
    }
    placed(data.store()).forEach(row -> placed.putIfAbsent(row.id(), row.pg()));
  }

  /// Something of the comparison happens, on time or not.
  void step(int node) {
    switch (random.nextInt(40)) {
      case 0 -> newLeader();
      case 1, 2, 3 -> said.remove(node);
      case 4, 5, 6, 7, 8, 9, 10, 11 -> advance(MAX_ROWS);
      case 12, 13, 14, 15, 16, 17 -> say(node);
      default -> exchange(node);
    }
  }

  /// A whole round for every node that answers.
  void round() {
    nanos += 20 * SECOND;
    advance(Integer.MAX_VALUE);
    for (int node : disks.nodes()) {
      if (disks.of(node).up) {
        say(node);
        exchange(node);
      }
    }
  }

  private void newLeader() {
    book = new ChunkDigestIndex();
    before = new MemoryStore();
    picture = Optional.empty();
    watches.clear();
    number += 1_000;
  }

  /// The leader takes a new picture, and judges what waited for it.
  private void advance(int maxRows) {
    MemoryStore now = new MemoryStore();
    now.commit(
        data.store().appliedIndex(),
        data.store().rows().stream().<Change>map(Change.Put::new).toList());
    Collection<RowKey<?>> keys = new ArrayList<>();
    before.rows().stream().map(Row::key).forEach(keys::add);
    now.rows().stream().map(Row::key).forEach(keys::add);
    assertTrue(book.step(before, now, keys, maxRows));
    before = now;
    picture = DigestSnapshot.of(now, book, now.appliedIndex(), 1);
    watches.forEach(this::judge);
    List<RowKey<Inconsistency>> over =
        now.all(Inconsistency.class).stream()
            .filter(
                row ->
                    NodeVerifier.isObsolete(
                        picture.orElseThrow(), row, Optional.ofNullable(watches.get(row.node()))))
            .<RowKey<Inconsistency>>map(row -> Inconsistency.key(row.pg(), row.node()))
            .toList();
    data.done(new RecordInconsistencies(List.of(), over));
  }

  /// The node answers what it was asked, from what is on its disk now.
  private void say(int node) {
    Disk disk = disks.of(node);
    if (!disk.up) {
      return;
    }
    List<Integer> holds = disk.chunks.stream().map(this::placeOf).distinct().sorted().toList();
    List<DigestResult> responses =
        asked.getOrDefault(node, List.of()).stream().map(it -> answer(disk, it)).toList();
    asked.remove(node);
    said.put(
        node, new Said(holds, responses, disk.everLied || differs(node))); // the one before is lost
  }

  private int placeOf(ChunkId chunk) {
    return Optional.ofNullable(placed.get(chunk)).orElseThrow();
  }

  private DigestResult answer(Disk disk, DigestProbe question) {
    ChunkDigest digest = ChunkDigest.EMPTY;
    List<DigestResult.StoredChunk> named = new ArrayList<>();
    if (disk.mood == RepairDisks.Mood.LYING && random.nextBoolean()) {
      return new DigestResult(question.id(), digest, named, Optional.empty());
    }
    for (ChunkId chunk : disk.chunks) {
      boolean inside =
          placeOf(chunk) == question.pg()
              && chunk.compareTo(question.from()) >= 0
              && chunk.compareTo(question.to()) < 0
              && !question.excluded().contains(chunk);
      if (inside && question.list() && named.size() == MAX_LISTED) {
        return new DigestResult(question.id(), digest, named, Optional.of(chunk));
      }
      if (inside) {
        digest = digest.plus(held(disk, chunk));
        named.add(new DigestResult.StoredChunk(chunk, disks.length(chunk), disk.checksum(chunk)));
      }
    }
    return new DigestResult(
        question.id(), digest, question.list() ? named : List.of(), Optional.empty());
  }

  private ChunkDigest held(Disk disk, ChunkId chunk) {
    return ChunkDigest.of(chunk, disks.length(chunk), disk.checksum(chunk));
  }

  /// The heartbeat under way arrives, and its answer at once.
  private void exchange(int node) {
    if (picture.isEmpty() || !book.isIndexed() || !said.containsKey(node)) {
      return;
    }
    Said next = Optional.ofNullable(said.remove(node)).orElseThrow();
    NodeVerifier watch = watches.computeIfAbsent(node, id -> new NodeVerifier(id, () -> number++));
    differed.put(node, next.differs());
    watch.onHeartbeat(next.holds(), next.responses(), data.store().appliedIndex());
    judge(node, watch);
    asked.put(node, watch.nextProbes(picture.orElseThrow(), nanos));
  }

  private void judge(int node, NodeVerifier watch) {
    DigestSnapshot now = picture.orElseThrow();
    book.advanceTime(Long.MAX_VALUE); // nodes are told to delete without any grace here
    long known = watch.inconsistent();
    List<ChunkDifference> findings = watch.evaluate(now, nanos);
    if (watch.inconsistent() > known) {
      assertTrue(differed.getOrDefault(node, false), () -> "no divergence on node " + node);
    }
    assertTrue(watch.takeViolation().isEmpty());
    for (ChunkDifference found : findings) {
      data.done(
          new ReconcileReplicas(
              data.nowMillis(), node, found.pg(), found.missing(), found.unexpected()));
      watch.onRepairCommitted(found);
    }
    List<Inconsistency> rows = new ArrayList<>();
    List<RowKey<Inconsistency>> gone = new ArrayList<>();
    watch.collectUpdates(now, data.nowMillis(), rows, gone);
    data.done(new RecordInconsistencies(rows, gone));
  }

  /// Whether a disk really differs from the rows, for what can be said of it.
  boolean differs(int node) {
    MemoryStore rows = data.store();
    Disk disk = disks.of(node);
    for (Chunk chunk : placed(rows)) {
      boolean full = group(chunk.pg()).fullNodes().contains(node);
      boolean owed = rows.get(MissingReplica.key(node, chunk.pg(), chunk.id())).isPresent();
      boolean there =
          disk.chunks.contains(chunk.id()) && disk.checksum(chunk.id()) == chunk.checksum();
      if (full && !owed && !there) {
        return true;
      }
    }
    return disk.chunks.stream().anyMatch(chunk -> unknown(node, chunk));
  }

  /// Chunks that nodes hold under their own id.
  private static List<Chunk> placed(MemoryStore rows) {
    return rows.all(Chunk.class).stream().filter(chunk -> !chunk.hasNoReplicas()).toList();
  }

  private PlacementGroup group(int pg) {
    return data.store().get(PlacementGroup.key(pg)).orElseThrow();
  }

  private boolean unknown(int node, ChunkId chunk) {
    MemoryStore rows = data.store();
    Optional<PlacementGroup.Member> member = group(placeOf(chunk)).member(node);
    boolean moving = member.filter(it -> it.state() != PlacementGroup.State.FULL).isPresent();
    boolean deleting =
        rows.get(Garbage.key(chunk)).filter(row -> row.nodes().contains(node)).isPresent();
    boolean open = rows.all(Allocation.class).stream().anyMatch(it -> it.chunk().equals(chunk));
    int place = placeOf(chunk);
    boolean wanted =
        member.isPresent()
            && rows.get(Chunk.key(chunk)).filter(row -> row.pg() == place).isPresent();
    return !moving && !deleting && !open && !wanted;
  }

  /// Who differs, for the message of a failed test.
  String differences() {
    StringBuilder text = new StringBuilder(data.store().all(Inconsistency.class).toString());
    for (int node : disks.nodes()) {
      if (disks.of(node).up && differs(node)) {
        text.append(" node ").append(node);
        disks.of(node).chunks.stream()
            .filter(chunk -> unknown(node, chunk))
            .forEach(chunk -> text.append(' ').append(placeOf(chunk)).append(':').append(chunk));
      }
    }
    return text.toString();
  }

  /// Whether no node that answers differs, and nothing is written down of any.
  boolean agreed() {
    return data.store().all(Inconsistency.class).isEmpty()
        && disks.nodes().stream().filter(node -> disks.of(node).up).noneMatch(this::differs);
  }

  /// Changes disks behind everybody's back: chunks that others have too go or change, and chunks
  /// that were given up come back.
  void tamper() {
    for (Chunk chunk : placed(data.store())) {
      List<Integer> full =
          group(chunk.pg()).fullNodes().stream().filter(node -> disks.of(node).up).toList();
      int node = full.get(random.nextInt(full.size()));
      if (chunk.partOf().isPresent() && !files.keptWithout(node, chunk.partOf().get())) {
        continue;
      }
      switch (random.nextInt(6)) {
        case 0 -> disks.of(node).lose(chunk.id());
        case 1 -> disks.of(node).other.add(chunk.id());
        default -> {}
      }
    }
    long last = data.store().get(Counter.key(Counter.Kind.CHUNK, 0)).orElseThrow().value();
    for (ChunkId chunk : placed.keySet()) {
      boolean given = chunk.low() <= last && data.store().get(Chunk.key(chunk)).isEmpty();
      for (int node : disks.nodes()) {
        if (given && disks.of(node).up && random.nextInt(12) == 0) {
          disks.of(node).chunks.add(chunk);
        }
      }
    }
  }
}
