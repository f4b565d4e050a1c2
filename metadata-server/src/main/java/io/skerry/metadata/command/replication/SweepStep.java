package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.SuspectReplicas;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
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
/// The most urgent sweeps share the page equally, and the others share what remains. Outcome: 1 if
/// another step should follow immediately, otherwise 0.
///
/// @param maxChunks the page size, which is exceeded only to give each sweep one chunk
/// @param busy sweeps to skip because their members already have a large fetch backlog
public record SweepStep(long nowMillis, int maxChunks, List<RowKey<Sweep>> busy)
    implements Command {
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
    Map<RowKey<Sweep>, Sweep> unmatched = new TreeMap<>();
    sweeps.forEach(sweep -> unmatched.put(sweep.key(), sweep));
    for (PlacementGroup group : groups) {
      for (Member member : group.members()) {
        if (needsSweep(member)) {
          Sweep sweep = unmatched.remove(Sweep.key(group.id(), member.node()));
          if (sweep == null || !sweep.appliesTo(member) || !sweep.done()) {
            return true;
          }
        }
      }
    }
    return !unmatched.isEmpty();
  }

  /// Returns the running sweeps of members whose node has at least `maxMissingReplicas` to fetch,
  /// an eighth of them in that placement group. The second condition keeps one stalled placement
  /// group from blocking the others.
  public static List<RowKey<Sweep>> busy(StateReader state, int maxMissingReplicas) {
    int perGroup = Math.ceilDiv(maxMissingReplicas, BUSY_PARTS);
    Map<Integer, Long> byNode = new TreeMap<>();
    return state.scanAll(Sweep.all()).stream()
        .filter(it -> state.backlog(it.node(), it.pg()).missing() >= perGroup)
        .filter(it ->
            byNode.computeIfAbsent(
                    it.node(), node -> state.countTasks(node, MemberBacklog::missing))
                >= maxMissingReplicas)
        .map(Sweep::key)
        .toList();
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
    List<Sweep> toRepeat = new ArrayList<>();
    int budget = maxChunks;
    boolean more = false;
    for (Urgency urgency : Urgency.values()) {
      List<Job> peers = jobs.stream().filter(job -> job.urgency() == urgency).toList();
      for (int i = 0; i < peers.size(); i++) {
        int share = Math.max(1, budget / (peers.size() - i));
        Sweep sweep = advance(state, peers.get(i), share);
        int scanned = (int) (sweep.scanned() - peers.get(i).sweep().scanned());
        budget -= scanned;
        if (scanned == share) {
          more |= urgency != Urgency.BLOCKED;
        } else if (sweep.needsRetry()) {
          toRepeat.add(sweep);
        } else {
          state.put(sweep.finishPass());
        }
      }
    }
    // Sweeps restart together. Otherwise one would always be running, and the caller never pause.
    if (!more) {
      toRepeat.forEach(sweep -> state.put(sweep.finishPass()));
    }
    return Outcome.done(more ? 1L : 0L);
  }

  /// Processes up to `limit` chunks, and stores and returns the new position.
  private Sweep advance(Overlay state, Job start, int limit) {
    int pg = start.group().id();
    List<PlacedChunk> chunks =
        state.scan(PlacedChunk.of(pg).after(PlacedChunk.key(pg, start.sweep().cursor())), limit);
    if (chunks.isEmpty()) {
      return start.sweep();
    }
    Job job = start;
    for (PlacedChunk chunk : chunks) {
      // Commits since the member started backfilling already account for it.
      if (job.state() != State.BACKFILLING || chunk.epoch() < job.sweep().since()) {
        job = processChunk(state, job, chunk);
      }
    }
    Sweep advanced = job.sweep().advance(chunks.getLast().id(), chunks.size());
    state.put(advanced);
    return advanced;
  }

  /// Returns the unfinished sweeps. Deletes the sweeps of members whose state has changed.
  private List<Job> jobs(Overlay state) {
    List<PlacementGroup> groups = state.clusterMap().groups();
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

  private Job processChunk(Overlay state, Job job, PlacedChunk chunk) {
    int node = job.sweep().node();
    MissingReplica missingReplica = new MissingReplica(node, chunk.pg(), chunk.id());
    boolean missing = state.get(missingReplica.key()).isPresent();
    if (job.state() == State.BACKFILLING) {
      if (!missing) {
        state.put(missingReplica);
      }
      // The member may have been surplus before. Cancel any pending deletion of a chunk that it
      // must now fetch.
      GarbageRows.confirm(state, chunk.id(), chunk.pg(), node);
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
    if (GarbageRows.deleters(state, chunk.id(), chunk.pg()).contains(node)) {
      // already scheduled; rescheduling on every pass would postpone the deletion forever
      return job;
    }
    long notBefore = nowMillis + state.leases().ttlMillis();
    state.put(
        new Garbage(
            chunk.id(),
            chunk.pg(),
            notBefore,
            deletersIncluding(state, chunk.id(), chunk.pg(), node)));
    return job;
  }

  /// Returns whether the target number of full members are up and store the chunk. Shards are not
  /// replicated, so for a shard, all shards of its parent must be available, unless the placement
  /// group is a secondary one.
  public static boolean hasEnoughReplicas(StateReader state, PlacementGroup group, ChunkId chunk) {
    Optional<Chunk> shard = group.isStriped() ? state.get(Chunk.key(chunk)) : Optional.empty();
    if (group.isStriped() && shard.filter(it -> it.pg() != group.id()).isEmpty()) {
      return shard
          .flatMap(Chunk::partOf)
          .flatMap(parentId -> state.get(Chunk.key(parentId)))
          .filter(parent -> ErasureCodedChunks.allShardsAvailable(state, parent))
          .isPresent();
    }
    Set<Integer> suspect = SuspectReplicas.of(state, group, chunk);
    return healthyMembers(state, group).filter(node -> !suspect.contains(node)).count()
        >= group.replicas();
  }

  /// Returns whether the chunk has enough replicas in its own placement group.
  public static boolean hasEnoughReplicas(StateReader state, Chunk chunk) {
    return state
        .get(PlacementGroup.key(chunk.pg()))
        .filter(group -> hasEnoughReplicas(state, group, chunk.id()))
        .isPresent();
  }

  private static Stream<Integer> healthyMembers(StateReader state, PlacementGroup group) {
    return group.fullNodes().stream()
        .filter(node -> state.get(Node.key(node)).filter(Node::up).isPresent())
        .filter(node -> !ErasureCodedChunks.mayLackChunks(state, group.id(), node));
  }

  /// Returns the nodes already scheduled to delete the chunk, plus `node`.
  static List<Integer> deletersIncluding(Overlay state, ChunkId chunk, int pg, int node) {
    List<Integer> nodes = new ArrayList<>(GarbageRows.deleters(state, chunk, pg));
    if (!nodes.contains(node)) {
      nodes.add(node);
    }
    return nodes;
  }
}
