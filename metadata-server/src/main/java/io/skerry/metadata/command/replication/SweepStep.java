package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.SuspectReplicas;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Advances the {@link Sweep}s by one page of chunks. Records a missing replica per chunk for
/// backfilling members, and schedules deletion on surplus members once enough others store the
/// chunk.
///
/// The step starts at the cursor of the most urgent sweep and also advances the sweeps that it
/// catches up with, so one pass serves them all. Outcome: 1 if another step should follow
/// immediately, otherwise 0.
///
/// @param busy sweeps to skip because their members already have a large fetch backlog
public record SweepStep(long nowMillis, int maxChunks, List<RowKey<Sweep>> busy)
    implements Command {
  /// Maximum number of rows changed per step, excluding the sweep rows.
  private static final int MAX_ROWS = 8_000;

  private static final int BUSY_PARTS = 8;

  /// In order of decreasing urgency.
  private enum Urgency {
    REPLICAS_MISSING,
    SPACE_TO_FREE,
    /// Too few members are healthy to delete any replica. The sweep can still finish if the
    /// placement group has no chunks.
    BLOCKED
  }

  /// A sweep and the member state that it serves.
  private record Job(Sweep sweep, PlacementGroup group, State state, Urgency urgency) {
    Job with(Sweep next) {
      return new Job(next, group, state, urgency);
    }
  }

  /// Returns whether any sweep is unfinished or obsolete.
  public static boolean isDue(List<PlacementGroup> groups, List<Sweep> sweeps) {
    long expected = 0;
    for (PlacementGroup group : groups) {
      for (Member member : group.members()) {
        if (needsSweep(member)) {
          expected++;
          boolean done =
              sweeps.stream()
                  .anyMatch(
                      sweep -> sweep.pg() == group.id() && sweep.appliesTo(member) && sweep.done());
          if (!done) {
            return true;
          }
        }
      }
    }
    return sweeps.size() > expected;
  }

  /// Returns the sweeps of backfilling members whose node has at least `maxMissingReplicas` to
  /// fetch, an eighth of them in that placement group. The second condition keeps one stalled
  /// placement group from blocking the others.
  public static List<RowKey<Sweep>> busy(StateReader state, int maxMissingReplicas) {
    int perGroup = Math.ceilDiv(maxMissingReplicas, BUSY_PARTS);
    Map<Integer, Boolean> nodes = new TreeMap<>();
    List<RowKey<Sweep>> busy = new ArrayList<>();
    for (PlacementGroup group : state.scanAll(PlacementGroup.all())) {
      for (int node : group.in(State.BACKFILLING)) {
        if (nodes.computeIfAbsent(
                node,
                id ->
                    state.scan(MissingReplica.of(id), maxMissingReplicas).size()
                        == maxMissingReplicas)
            && state.scan(MissingReplica.of(node, group.id()), perGroup).size() == perGroup) {
          busy.add(Sweep.key(group.id(), node));
        }
      }
    }
    return busy;
  }

  private static boolean needsSweep(Member member) {
    return member.state() == State.BACKFILLING || member.state() == State.SURPLUS;
  }

  public SweepStep {
    busy = List.copyOf(busy);
  }

  @Override
  public Outcome execute(Overlay state) {
    List<Job> jobs = jobs(state);
    if (jobs.isEmpty()) {
      return Outcome.done(0L);
    }
    ChunkId cursor = jobs.getFirst().sweep().cursor();
    jobs.removeIf(job -> job.sweep().cursor().compareTo(cursor) < 0); // they would skip chunks
    List<Chunk> chunks = state.scan(Chunk.all().after(Chunk.key(cursor)), maxChunks);
    Map<Integer, List<Job>> byGroup = new TreeMap<>();
    jobs.forEach(
        job -> byGroup.computeIfAbsent(job.group().id(), any -> new ArrayList<>()).add(job));
    int rows = state.size();
    boolean truncated = false;
    ChunkId last = cursor;
    for (Chunk chunk : chunks) {
      if (state.size() - rows >= MAX_ROWS) {
        truncated = true;
        break;
      }
      last = chunk.id();
      Optional.ofNullable(byGroup.get(chunk.pg()))
          .ifPresent(
              groupJobs ->
                  groupJobs.replaceAll(
                      job -> appliesTo(job, chunk) ? processChunk(state, job, chunk) : job));
    }
    boolean end = !truncated && chunks.size() < maxChunks;
    for (Job job : byGroup.values().stream().flatMap(List::stream).toList()) {
      if (end) {
        state.put(job.sweep().finishPass());
      } else if (job.sweep().cursor().compareTo(last) < 0) {
        state.put(job.sweep().withCursor(last));
      } else if (state.get(job.sweep().key()).isEmpty()) {
        state.put(job.sweep());
      }
    }
    return Outcome.done(end || jobs.getFirst().urgency() == Urgency.BLOCKED ? 0L : 1L);
  }

  /// Returns the unfinished sweeps, ordered by urgency and then by cursor. Deletes the sweeps of
  /// members whose state has changed.
  private List<Job> jobs(Overlay state) {
    List<PlacementGroup> groups = state.scanAll(PlacementGroup.all());
    Set<RowKey<Sweep>> waiting = new TreeSet<>(busy);
    List<Job> jobs = new ArrayList<>();
    for (PlacementGroup group : groups) {
      for (Member member : group.members()) {
        if (needsSweep(member)) {
          Sweep sweep =
              state
                  .get(Sweep.key(group.id(), member.node()))
                  .filter(stored -> stored.appliesTo(member))
                  .orElseGet(() -> Sweep.begin(group.id(), member.node(), member.since()));
          boolean waits = member.state() == State.BACKFILLING && waiting.contains(sweep.key());
          if (!sweep.done() && !waits) {
            jobs.add(new Job(sweep, group, member.state(), urgency(state, group, member)));
          }
        }
      }
    }
    for (Sweep sweep : state.scanAll(Sweep.all())) {
      Optional<Member> member =
          state.get(PlacementGroup.key(sweep.pg())).flatMap(group -> group.member(sweep.node()));
      if (member.filter(current -> needsSweep(current) && sweep.appliesTo(current)).isEmpty()) {
        state.delete(sweep.key());
      }
    }
    jobs.sort(Comparator.comparing(Job::urgency).thenComparing(job -> job.sweep().cursor()));
    return jobs;
  }

  private static Urgency urgency(StateReader state, PlacementGroup group, Member member) {
    if (member.state() == State.BACKFILLING) {
      return Urgency.REPLICAS_MISSING;
    }
    return group.isStriped() || healthyMembers(state, group).count() >= group.replicas()
        ? Urgency.SPACE_TO_FREE
        : Urgency.BLOCKED;
  }

  private static boolean appliesTo(Job job, Chunk chunk) {
    // Commits since the member started backfilling already account for it.
    boolean before = job.state() != State.BACKFILLING || chunk.epoch() < job.sweep().since();
    return before && job.sweep().cursor().compareTo(chunk.id()) < 0;
  }

  private Job processChunk(Overlay state, Job job, Chunk chunk) {
    int node = job.sweep().node();
    MissingReplica missingReplica = new MissingReplica(node, chunk.pg(), chunk.id());
    boolean missing = state.get(missingReplica.key()).isPresent();
    if (job.state() == State.BACKFILLING) {
      if (!missing) {
        state.put(missingReplica);
      }
      // The member may have been surplus before. Cancel any pending deletion of a chunk that it
      // must now fetch.
      GarbageRows.confirm(state, chunk.id(), node);
      return job;
    }
    // Later commits did not rely on this member, and under load some of them always have a missing
    // replica, so they must not block the sweep. NodeTasks still delays their deletion until enough
    // other members store them.
    boolean reliedOn = chunk.epoch() < job.sweep().since();
    if (reliedOn && !hasEnoughReplicas(state, job.group(), chunk.id())) {
      return job.with(job.sweep().withRetry());
    }
    if (missing) {
      state.delete(missingReplica.key());
    }
    if (state.get(Garbage.key(chunk.id())).filter(row -> row.nodes().contains(node)).isPresent()) {
      // already scheduled; rescheduling on every pass would postpone the deletion forever
      return job;
    }
    long notBefore = nowMillis + state.leases().ttlMillis();
    state.put(
        new Garbage(chunk.id(), chunk.pg(), notBefore, deletersIncluding(state, chunk.id(), node)));
    return job;
  }

  /// Returns whether the target number of full members are up and store the chunk. Shards are not
  /// replicated, so for a shard, all shards of its parent must be available.
  public static boolean hasEnoughReplicas(StateReader state, PlacementGroup group, ChunkId chunk) {
    if (group.isStriped()) {
      return state
          .get(Chunk.key(chunk))
          .flatMap(Chunk::partOf)
          .flatMap(parentId -> state.get(Chunk.key(parentId)))
          .filter(parent -> ErasureCodedChunks.allShardsAvailable(state, parent))
          .isPresent();
    }
    Set<Integer> suspect = SuspectReplicas.of(state, group, chunk);
    return healthyMembers(state, group).filter(node -> !suspect.contains(node)).count()
        >= group.replicas();
  }

  private static Stream<Integer> healthyMembers(StateReader state, PlacementGroup group) {
    return group.fullNodes().stream()
        .filter(node -> state.get(Node.key(node)).filter(Node::up).isPresent())
        .filter(node -> !ErasureCodedChunks.mayLackChunks(state, group.id(), node));
  }

  /// Returns the nodes already scheduled to delete the chunk, plus `node`.
  static List<Integer> deletersIncluding(Overlay state, ChunkId chunk, int node) {
    List<Integer> nodes =
        new ArrayList<>(state.get(Garbage.key(chunk)).map(Garbage::nodes).orElse(List.of()));
    if (!nodes.contains(node)) {
      nodes.add(node);
    }
    return nodes;
  }
}
