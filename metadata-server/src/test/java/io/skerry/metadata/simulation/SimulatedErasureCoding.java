package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/// A worker that erasure-codes chunks in two phases, between which files can change or be deleted.
/// It does not affect the reference model.
final class SimulatedErasureCoding {
  private static final Caller WORKER = new Caller("worker/w2", 0, 0, List.of(), true);
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final int STRIPE = 11;

  private final Random random;
  private final MetadataFixture fixture;
  private final Function<Command, Outcome> service;
  private Optional<Plan> plan = Optional.empty();
  private long session;

  private record Plan(Chunk chunk, List<ChunkId> shards) {}

  /// @param service executes and commits a command
  SimulatedErasureCoding(
      Random random, MetadataFixture fixture, Function<Command, Outcome> service) {
    this.random = random;
    this.fixture = fixture;
    this.service = service;
  }

  /// Sometimes starts encoding a chunk or commits the one in progress.
  void step() {
    if (random.nextInt(4) != 0) {
      return;
    }
    if (plan.isPresent()) {
      commit(plan.get());
      plan = Optional.empty();
      return;
    }
    List<Chunk> all = fixture.store().all(Chunk.class);
    dropReplicas(all);
    List<Chunk> eligible = all.stream().filter(CommitErasureCoding::isEligible).toList();
    if (!eligible.isEmpty()) {
      plan = Optional.of(begin(eligible.get(random.nextInt(eligible.size()))));
    }
  }

  private Plan begin(Chunk chunk) {
    if (session == 0) {
      runOk(fixture.stripe(STRIPE, List.of(1, 2, 3)));
      session = runOk(new OpenSession(WORKER, fixture.nowMillis(), false)).ids().get(0);
    }
    AllocationRequest allocation =
        new AllocationRequest(session, 1, random.nextLong(), List.of(), 0);
    Command command = new AllocateStripe(WORKER, MetadataFixture.NAMESPACE, SCHEME, allocation);
    return new Plan(chunk, runOk(command).chunks());
  }

  private void commit(Plan plan) {
    boolean stillEligible =
        fixture
            .store()
            .get(Chunk.key(plan.chunk().id()))
            .filter(CommitErasureCoding::isEligible)
            .isPresent();
    Outcome outcome =
        service.apply(fixture.commitShards(WORKER, session, plan.chunk(), SCHEME, plan.shards()));
    assertEquals(
        stillEligible ? Optional.empty() : Optional.of(ErrorCode.STALE),
        ModelTree.errorOf(outcome),
        plan::toString);
  }

  /// Drops the replicas that backups no longer need.
  private void dropReplicas(List<Chunk> all) {
    List<ChunkId> due =
        all.stream()
            .filter(chunk -> DropReplicas.isDue(fixture.store(), chunk))
            .map(Chunk::id)
            .toList();
    if (!due.isEmpty()) {
      assertEquals(due.size(), runOk(new DropReplicas(fixture.nowMillis(), due)).ids().get(0));
    }
  }

  private Outcome.Done runOk(Command command) {
    return (Outcome.Done) service.apply(command);
  }
}
