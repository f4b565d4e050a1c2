package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.erasure.AllocateStripe;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.erasure.DropReplicas;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.model.Chunk;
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

/// A worker that cuts chunks into fragments, slowly: files are changed and removed in between. The
/// model never hears of it.
final class SimulatedCoding {
  private static final Caller WORKER = new Caller("worker/w2", 0, 0, List.of(), true);
  private static final ErasureScheme CODING = new ErasureScheme(2, 1);
  private static final int STRIPE = 11;

  private final Random random;
  private final Scene fixture;
  private final Function<Command, Outcome> service;
  private Optional<Plan> plan = Optional.empty();
  private long session;

  private record Plan(Chunk chunk, List<ChunkId> shards) {}

  /// @param service carries out a command and commits it
  SimulatedCoding(Random random, Scene fixture, Function<Command, Outcome> service) {
    this.random = random;
    this.fixture = fixture;
    this.service = service;
  }

  /// Begins with a chunk, or ends.
  void step() {
    if (random.nextInt(4) != 0) {
      return;
    }
    if (plan.isPresent()) {
      code(plan.get());
      plan = Optional.empty();
      return;
    }
    List<Chunk> all = fixture.store().all(Chunk.class);
    dropReplicas(all);
    List<Chunk> codable = all.stream().filter(CommitErasureCoding::isEligible).toList();
    if (!codable.isEmpty()) {
      plan = Optional.of(begin(codable.get(random.nextInt(codable.size()))));
    }
  }

  private Plan begin(Chunk chunk) {
    if (session == 0) {
      done(fixture.stripe(STRIPE, List.of(1, 2, 3)));
      session = done(new OpenSession(WORKER, fixture.nowMillis())).ids().get(0);
    }
    AllocationRequest demand = new AllocationRequest(session, 1, random.nextLong(), List.of(), 0);
    Command command = new AllocateStripe(WORKER, Scene.NAMESPACE, CODING, demand);
    return new Plan(chunk, done(command).chunks());
  }

  private void code(Plan plan) {
    boolean there =
        fixture
            .store()
            .get(Chunk.key(plan.chunk().id()))
            .filter(CommitErasureCoding::isEligible)
            .isPresent();
    Outcome outcome =
        service.apply(fixture.coded(WORKER, session, plan.chunk(), CODING, plan.shards()));
    assertEquals(
        there ? Optional.empty() : Optional.of(ErrorCode.STALE),
        ModelTree.refusal(outcome),
        plan::toString);
  }

  /// Those that were kept for backups.
  private void dropReplicas(List<Chunk> all) {
    List<ChunkId> due =
        all.stream()
            .filter(chunk -> DropReplicas.isDue(fixture.store(), chunk))
            .map(Chunk::id)
            .toList();
    if (!due.isEmpty()) {
      assertEquals(due.size(), done(new DropReplicas(fixture.nowMillis(), due)).ids().get(0));
    }
  }

  private Outcome.Done done(Command command) {
    return (Outcome.Done) service.apply(command);
  }
}
