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
    COPIES_MISSING,
    ROOM_TO_FREE,
    /// Too few members are healthy to delete any replica. The sweep can still finish if the
    /// placement group has no chunks.
    HELD_UP
  }

  /// A sweep and the member state that it serves.
  private record Job(Sweep sweep, PlacementGroup group, State state, Urgency urgency) {
    Job with(Sweep next) {
      return new Job(next, group, state, urgency);
    }
  }

  /// Returns whether any sweep is unfinished or obsolete.
  public static boolean due(List<PlacementGroup> groups, List<Sweep> sweeps) {
    long wanted = 0;
    for (PlacementGroup group : groups) {
      for (Member member : group.members()) {
        if (swept(member)) {
          wanted++;
          boolean done =
              sweeps.stream()
                  .anyMatch(
                      sweep -> sweep.pg() == group.id() && sweep.isOf(member) && sweep.done());
          if (!done) {
            return true;
          }
        }
      }
    }
    return sweeps.size() > wanted;
  }

  /// Returns the sweeps of backfilling members whose node has at least `maxMissingReplicas` to
  /// fetch, an eighth of them in that placement group. The second condition keeps one stalled
  /// placement group from blocking the others.
  public static List<RowKey<Sweep>> busy(StateReader state, int maxMissingReplicas) {
    int ofGroup = Math.ceilDiv(maxMissingReplicas, BUSY_PARTS);
    Map<Integer, Boolean> nodes = new TreeMap<>();
    List<RowKey<Sweep>> busy = new ArrayList<>();
    for (PlacementGroup group : state.scan(PlacementGroup.all(), Integer.MAX_VALUE)) {
      for (int node : group.in(State.FILLING)) {
        if (nodes.computeIfAbsent(
                node,
                id ->
                    state.scan(MissingReplica.of(id), maxMissingReplicas).size()
                        == maxMissingReplicas)
            && state.scan(MissingReplica.of(node, group.id()), ofGroup).size() == ofGroup) {
          busy.add(Sweep.key(group.id(), node));
        }
      }
    }
    return busy;
  }

  private static boolean swept(Member member) {
    return member.state() == State.FILLING || member.state() == State.SURPLUS;
  }

  public SweepStep {
    busy = List.copyOf(busy);
  }

  @Override
  public Outcome decide(Overlay state) {
    List<Job> jobs = jobs(state);
    if (jobs.isEmpty()) {
      return Outcome.done(0L);
    }
    ChunkId behind = jobs.getFirst().sweep().behind();
    jobs.removeIf(job -> job.sweep().behind().compareTo(behind) < 0); // they would skip chunks
    List<Chunk> chunks = state.scan(Chunk.all().after(Chunk.key(behind)), maxChunks);
    Map<Integer, List<Job>> byGroup = new TreeMap<>();
    jobs.forEach(
        job -> byGroup.computeIfAbsent(job.group().id(), any -> new ArrayList<>()).add(job));
    int rows = state.size();
    boolean cut = false;
    ChunkId last = behind;
    for (Chunk chunk : chunks) {
      if (state.size() - rows >= MAX_ROWS) {
        cut = true;
        break;
      }
      last = chunk.id();
      Optional.ofNullable(byGroup.get(chunk.pg()))
          .ifPresent(
              its -> its.replaceAll(job -> concerns(job, chunk) ? look(state, job, chunk) : job));
    }
    boolean end = !cut && chunks.size() < maxChunks;
    for (Job job : byGroup.values().stream().flatMap(List::stream).toList()) {
      if (end) {
        state.put(job.sweep().ended());
      } else if (job.sweep().behind().compareTo(last) < 0) {
        state.put(job.sweep().at(last));
      } else if (state.get(job.sweep().key()).isEmpty()) {
        state.put(job.sweep());
      }
    }
    return Outcome.done(end || jobs.getFirst().urgency() == Urgency.HELD_UP ? 0L : 1L);
  }

  /// Returns the unfinished sweeps, ordered by urgency and then by cursor. Deletes the sweeps of
  /// members whose state has changed.
  private List<Job> jobs(Overlay state) {
    List<PlacementGroup> groups = state.scan(PlacementGroup.all(), Integer.MAX_VALUE);
    Set<RowKey<Sweep>> waiting = new TreeSet<>(busy);
    List<Job> jobs = new ArrayList<>();
    for (PlacementGroup group : groups) {
      for (Member member : group.members()) {
        if (swept(member)) {
          Sweep sweep =
              state
                  .get(Sweep.key(group.id(), member.node()))
                  .filter(known -> known.isOf(member))
                  .orElseGet(() -> Sweep.begin(group.id(), member.node(), member.since()));
          boolean waits = member.state() == State.FILLING && waiting.contains(sweep.key());
          if (!sweep.done() && !waits) {
            jobs.add(new Job(sweep, group, member.state(), urgency(state, group, member)));
          }
        }
      }
    }
    for (Sweep sweep : state.scan(Sweep.all(), Integer.MAX_VALUE)) {
      Optional<Member> member =
          state.get(PlacementGroup.key(sweep.pg())).flatMap(group -> group.member(sweep.node()));
      if (member.filter(now -> swept(now) && sweep.isOf(now)).isEmpty()) {
        state.delete(sweep.key());
      }
    }
    jobs.sort(Comparator.comparing(Job::urgency).thenComparing(job -> job.sweep().behind()));
    return jobs;
  }

  private static Urgency urgency(StateReader state, PlacementGroup group, Member member) {
    if (member.state() == State.FILLING) {
      return Urgency.COPIES_MISSING;
    }
    return group.striped() || vouching(state, group).count() >= group.replicas()
        ? Urgency.ROOM_TO_FREE
        : Urgency.HELD_UP;
  }

  private static boolean concerns(Job job, Chunk chunk) {
    // Commits since the member started backfilling already account for it.
    boolean before = job.state() != State.FILLING || chunk.epoch() < job.sweep().since();
    return before && job.sweep().behind().compareTo(chunk.id()) < 0;
  }

  private Job look(Overlay state, Job job, Chunk chunk) {
    int node = job.sweep().node();
    MissingReplica missingReplica = new MissingReplica(node, chunk.pg(), chunk.id());
    boolean owed = state.get(missingReplica.key()).isPresent();
    if (job.state() == State.FILLING) {
      if (!owed) {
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
    boolean countedOn = chunk.epoch() < job.sweep().since();
    if (countedOn && !enoughOthers(state, job.group(), chunk.id())) {
      return job.with(job.sweep().withRest());
    }
    if (owed) {
      state.delete(missingReplica.key());
    }
    if (state.get(Garbage.key(chunk.id())).filter(row -> row.nodes().contains(node)).isPresent()) {
      // already scheduled; rescheduling on every pass would postpone the deletion forever
      return job; 
    }
    long notBefore = nowMillis + state.holds().lifeMillis();
    state.put(new Garbage(chunk.id(), chunk.pg(), notBefore, others(state, chunk.id(), node)));
    return job;
  }

  /// Returns whether the target number of full members are up and store the chunk. Shards are not
  /// replicated, so for a shard, all shards of its parent must be available.
  public static boolean enoughOthers(StateReader state, PlacementGroup group, ChunkId chunk) {
    if (group.striped()) {
      return state
          .get(Chunk.key(chunk))
          .flatMap(Chunk::partOf)
          .flatMap(of -> state.get(Chunk.key(of)))
          .filter(whole -> ErasureCodedChunks.whole(state, whole))
          .isPresent();
    }
    return vouching(state, group)
            .filter(node -> state.get(MissingReplica.key(node, group.id(), chunk)).isEmpty())
            .count()
        >= group.replicas();
  }

  private static Stream<Integer> vouching(StateReader state, PlacementGroup group) {
    return group.full().stream()
        .filter(node -> state.get(Node.key(node)).filter(Node::up).isPresent())
        .filter(node -> !ErasureCodedChunks.mayLackChunks(state, group.id(), node));
  }

  /// Returns the nodes already scheduled to delete the chunk, plus `node`.
  static List<Integer> others(Overlay state, ChunkId chunk, int node) {
    List<Integer> nodes =
        new ArrayList<>(state.get(Garbage.key(chunk)).map(Garbage::nodes).orElse(List.of()));
    if (!nodes.contains(node)) {
      nodes.add(node);
    }
    return nodes;
  }
}
