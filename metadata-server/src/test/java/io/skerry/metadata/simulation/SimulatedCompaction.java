package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/// A worker that rewrites file ranges in two phases, between which users can modify them. It does
/// not affect the reference model, because compaction is invisible to users.
final class SimulatedCompaction {
  private static final Caller WORKER = new Caller("worker/w1", 0, 0, List.of(), true);
  private static final int MAX_EXTENTS = 8;

  private final Random random;
  private final MetadataFixture fixture;
  private final Function<Command, Outcome> service;

  /// For each byte of each rewritten chunk, the chunk and offset where it was first written.
  private final Map<Long, long[]> origins = new TreeMap<>();

  private Optional<Plan> plan = Optional.empty();
  private long session;

  /// @param key the file key at the time the task was assigned
  private record Plan(List<Extent> extents, long key, ChunkId chunk) {}

  /// @param service executes and commits a command
  SimulatedCompaction(Random random, MetadataFixture fixture, Function<Command, Outcome> service) {
    this.random = random;
    this.fixture = fixture;
    this.service = service;
  }

  /// Returns the origin of a byte of an extent, in the encoding that the model uses.
  long original(Extent extent, int offset) {
    long[] origin = origins.get(extent.chunk().low());
    int position = extent.chunkOffset() + offset;
    return origin == null ? extent.chunk().low() << 16 | position : origin[position];
  }

  /// Sometimes starts compacting a range or commits the one in progress.
  void step() {
    if (random.nextInt(3) != 0) {
      return;
    }
    if (plan.isPresent()) {
      replace(plan.get());
      plan = Optional.empty();
    } else {
      plan = begin(fixture.store().all(Extent.class));
    }
  }

  private Optional<Plan> begin(List<Extent> all) {
    if (all.isEmpty()) {
      return Optional.empty();
    }
    if (session == 0) {
      session = runOk(new OpenSession(WORKER, fixture.nowMillis(), false)).ids().get(0);
    }
    int from = random.nextInt(all.size());
    Extent first = all.get(from);
    if (random.nextInt(4) == 0) {
      runOk(new SplitExtent(first, 1 + first.length() / 3));
      return Optional.empty();
    }
    List<Extent> run = new ArrayList<>(List.of(first));
    for (Extent next : all.subList(from + 1, Math.min(all.size(), from + MAX_EXTENTS))) {
      if (!follows(run.get(run.size() - 1), next)) {
        break;
      }
      run.add(next);
    }
    AllocationRequest allocation = new AllocationRequest(session, 1, fixture.tick(), List.of(), 0);
    ChunkId chunk =
        runOk(new AllocateChunks(WORKER, MetadataFixture.NAMESPACE, allocation, List.of()))
            .chunks()
            .get(0);
    return file(first).map(file -> new Plan(run, file.fileKey(), chunk));
  }

  private static boolean follows(Extent first, Extent next) {
    return next.inode().equals(first.inode()) && next.offset() == first.end();
  }

  private Outcome.Done runOk(Command command) {
    return (Outcome.Done) service.apply(command);
  }

  private Optional<Inode> file(Extent extent) {
    return fixture.store().get(Inode.key(extent.namespace(), extent.inode()));
  }

  private void replace(Plan plan) {
    Extent first = plan.extents().get(0);
    Optional<Inode> before = file(first).filter(Inode::isAccessibleById);
    int length = plan.extents().stream().mapToInt(Extent::length).sum();
    long events = events();
    Optional<ErrorCode> expected = expectedError(plan, before);
    Outcome outcome = service.apply(command(plan, length, before.map(Inode::size).orElse(0L)));
    assertEquals(expected, ModelTree.errorOf(outcome), plan::toString);
    if (expected.isPresent()) {
      return;
    }
    Inode after = file(first).orElseThrow();
    assertEquals(before.orElseThrow().withExtras(after.extras()), after);
    assertEquals(events, events(), "compaction must not emit feed events");
    long[] bytes = new long[length];
    int position = 0;
    for (Extent extent : plan.extents()) {
      for (int i = 0; i < extent.length(); i++) {
        bytes[position] = original(extent, i);
        position++;
      }
    }
    origins.put(plan.chunk().low(), bytes);
  }

  /// Returns the expected error, if any. A concurrent write takes precedence over compaction.
  private Optional<ErrorCode> expectedError(Plan plan, Optional<Inode> file) {
    if (file.isEmpty()) {
      return Optional.of(ErrorCode.STALE);
    }
    Extent first = plan.extents().get(0);
    List<Extent> current =
        fixture.store().scan(Extent.of(first.namespace(), first.inode()), 1 << 20).stream()
            .filter(extent -> extent.offset() >= first.offset())
            .limit(plan.extents().size())
            .toList();
    boolean same = current.equals(plan.extents()) && file.get().fileKey() == plan.key();
    return same ? Optional.empty() : Optional.of(ErrorCode.VERSION_CONFLICT);
  }

  private ReplaceExtents command(Plan plan, int length, long fileBytes) {
    Extent first = plan.extents().get(0);
    int inlineBytes =
        fixture
            .store()
            .get(Namespace.key(MetadataFixture.NAMESPACE))
            .orElseThrow()
            .policy()
            .inlineBytes();
    NewChunk chunk =
        fileBytes <= inlineBytes
            ? MetadataFixture.inline(plan.chunk(), first.offset(), length)
            : fixture.writtenChunk(session, plan.chunk(), first.offset(), length, 3);
    return new ReplaceExtents(
        fixture.tick(),
        WORKER,
        session,
        MetadataFixture.NAMESPACE,
        first.inode(),
        plan.extents(),
        plan.key(),
        chunk,
        Optional.empty());
  }

  private long events() {
    return fixture.store().counter(Counter.Kind.FEED, MetadataFixture.NAMESPACE);
  }
}
