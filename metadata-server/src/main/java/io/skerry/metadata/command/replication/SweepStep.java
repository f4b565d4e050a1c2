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

/// Goes some chunks further for the members of placement groups that come or go: a filling member
/// gets a debt for each chunk, a surplus one is told to delete each that enough others hold. It
/// goes on where the most urgent sweep is, and takes along those that it meets, so that one pass
/// serves them all. Outcome: 1 if more should be looked at now, otherwise 0.
///
/// @param busy sweeps whose members have enough to fetch; nothing is added for them now
public record SweepStep(long nowMillis, int maxChunks, List<RowKey<Sweep>> busy)
    implements Command {
  /// Rows that one step changes at most, but for the sweeps themselves.
  private static final int MAX_ROWS = 8_000;

  private static final int BUSY_PARTS = 8;

  /// The most urgent first.
  private enum Urgency {
    COPIES_MISSING,
    ROOM_TO_FREE,
    /// Too few members vouch for any copy to go. It still ends if the group has no chunks.
    HELD_UP
  }

  /// What one sweep is for.
  private record Job(Sweep sweep, PlacementGroup group, State state, Urgency urgency) {
    Job with(Sweep next) {
      return new Job(next, group, state, urgency);
    }
  }

  /// Whether a group has members that come or go and that are not all swept, or sweeps of members
  /// that have gone.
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

  /// Filling members whose nodes have so many copies to make, an eighth of them for that group.
  /// What nobody can send for one group must not keep the node from others.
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

  /// What is still to be swept, of the most urgent sweeps the least far first; forgets sweeps of
  /// members that have changed since.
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
    // Who fills already takes part in what is committed from then on.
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
      // It may have been surplus before. Told to fetch, it is never told to delete from then on.
      GarbageRows.confirm(state, chunk.id(), node);
      return job;
    }
    // No later commit has counted on this member, and under load some are always owed by another.
    // What it may have of them still goes only when enough others hold it: see NodeTasks.
    boolean countedOn = chunk.epoch() < job.sweep().since();
    if (countedOn && !enoughOthers(state, job.group(), chunk.id())) {
      return job.with(job.sweep().withRest());
    }
    if (owed) {
      state.delete(missingReplica.key());
    }
    if (state.get(Garbage.key(chunk.id())).filter(row -> row.nodes().contains(node)).isPresent()) {
      return job; // told in an earlier pass: its time would never come if each put it off
    }
    long notBefore = nowMillis + state.holds().lifeMillis();
    state.put(new Garbage(chunk.id(), chunk.pg(), notBefore, others(state, chunk.id(), node)));
    return job;
  }

  /// Whether as many full members as the policy wants copies hold the chunk and are up. There is
  /// one of each fragment, so all of them must be there.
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

  /// Nodes that are to delete the chunk: those that are told so already, and this one.
  static List<Integer> others(Overlay state, ChunkId chunk, int node) {
    List<Integer> nodes =
        new ArrayList<>(state.get(Garbage.key(chunk)).map(Garbage::nodes).orElse(List.of()));
    if (!nodes.contains(node)) {
      nodes.add(node);
    }
    return nodes;
  }
}
