package io.skerry.metadata.maintenance.relocation;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.relocation.ChunkRelocation;
import io.skerry.metadata.command.relocation.RecordRelocation;
import io.skerry.metadata.maintenance.repair.RepairProgress;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.maintenance.repair.SiteRecoveryPoints;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.chunk.Relocation.Phase;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// What the leader knows about one namespace's [Relocation]. Decides its phase, and when it is
/// finished. Not thread-safe.
final class NamespaceRelocation {
  /// Longer than a client keeps an unused chunk ID for later writes.
  static final long SPARE_CHUNK_MILLIS = Duration.ofMinutes(5).toMillis();

  private final RepairProgress progress = new RepairProgress();
  private Namespace namespace;
  private Relocation row;
  private Census running = new Census(-1);
  private Census latest = new Census(-1);
  private boolean blocked;
  private boolean finished;

  /// The suitable placement groups that have been seen with their final members. They are not
  /// checked again, because some placement group of a large cluster is always changing.
  private final Set<Integer> settled = new HashSet<>();

  /// Since when writers have received only suitable placement groups.
  private OptionalLong suitedSinceMillis = OptionalLong.empty();

  /// The deletions that are due by this time may concern the namespace.
  private OptionalLong lastDeletionMillis = OptionalLong.empty();

  /// The result of one pass over the chunks.
  private static final class Census {
    /// The revision when the pass began; -1 if it is not valid for any.
    final long revision;

    /// Decreases as moves complete.
    long replicasToCopy;

    boolean hasWork;
    boolean hasRetained;

    Census(long revision) {
      this.revision = revision;
    }
  }

  NamespaceRelocation(Namespace namespace, Relocation row) {
    this.namespace = namespace;
    this.row = row;
  }

  void update(Namespace currentNamespace, Relocation currentRow) {
    if (currentRow.revision() != row.revision()) {
      lastDeletionMillis = OptionalLong.empty();
    }
    if (!currentNamespace.formerPolicies().equals(namespace.formerPolicies())) {
      settled.clear();
      suitedSinceMillis = OptionalLong.empty();
    }
    namespace = currentNamespace;
    row = currentRow;
  }

  Namespace namespace() {
    return namespace;
  }

  boolean mayHaveWork() {
    return latest.revision != row.revision() || latest.hasWork;
  }

  boolean needsCensus() {
    return mayHaveWork() || latest.hasRetained;
  }

  void startCensus() {
    running = new Census(row.revision());
  }

  void count(ChunkRelocation chunk) {
    ChunkRelocation.Step step = chunk.next();
    running.replicasToCopy += chunk.replicasToCopy();
    running.hasRetained |= step == ChunkRelocation.Step.RETAIN;
    running.hasWork |= step != ChunkRelocation.Step.RETAIN && step != ChunkRelocation.Step.NONE;
  }

  void finishCensus() {
    latest = running;
    running = new Census(-1);
  }

  /// @param counted whether the running census has counted the chunk
  void recordCopied(int replicas, boolean counted) {
    latest.replicasToCopy -= replicas;
    running.replicasToCopy -= counted ? replicas : 0;
    blocked = false;
  }

  /// Records whether the latest chunk that needed a target found none.
  void setBlocked(boolean isBlocked) {
    blocked = isBlocked;
  }

  boolean isFinished() {
    return finished;
  }

  /// Returns the commands that record a change of progress, or the end.
  List<Command> report(StateReader state, List<ExternalStore> stores, long nowMillis) {
    List<PlacementGroup> suitable =
        state.scanAll(PlacementGroup.all()).stream()
            .filter(group -> Relocations.suits(group, namespace))
            .toList();
    if (suitedSinceMillis.isEmpty() && suitable.stream().anyMatch(it -> !it.isStriped())) {
      suitedSinceMillis = OptionalLong.of(nowMillis);
    }
    List<PlacementGroup> changing =
        suitable.stream().filter(group -> !isSettled(state, group)).toList();
    Optional<Phase> phase =
        chunkPhase()
            .or(() -> Optional.of(Phase.CHANGING_MEMBERS).filter(_ -> !changing.isEmpty()))
            .or(() -> cleanupPhase(state, stores, nowMillis));
    if (phase.isEmpty()) {
      finished = true;
      List<Command> last =
          new ArrayList<>(SiteRecoveryPoints.releaseUnconstrained(state, namespace, nowMillis));
      last.add(new RecordRelocation(row, /* finished= */ true));
      return last;
    }
    long remaining =
        Math.max(0, latest.replicasToCopy)
            + changing.stream().mapToLong(it -> remainingReplicas(state, it)).sum();
    progress.update(remaining, TimeUnit.MILLISECONDS.toNanos(nowMillis));
    long eta = progress.eta().map(it -> it.toSeconds() + 1).orElse(0L);
    var next =
        new Relocation(
            row.namespace(),
            row.revision(),
            phase.get(),
            progress.copied(),
            remaining,
            phase.get() == Phase.AWAITING_NODES ? 0 : eta);
    return next.equals(row)
        ? List.of()
        : List.of(new RecordRelocation(next, /* finished= */ false));
  }

  private Optional<Phase> chunkPhase() {
    if (suitedSinceMillis.isEmpty()) {
      return Optional.of(Phase.AWAITING_NODES);
    }
    if (latest.replicasToCopy > 0) {
      return Optional.of(blocked ? Phase.AWAITING_NODES : Phase.COPYING);
    }
    return Optional.of(Phase.SCANNING).filter(_ -> mayHaveWork());
  }

  private Optional<Phase> cleanupPhase(
      StateReader state, List<ExternalStore> stores, long nowMillis) {
    if (latest.hasRetained) {
      return Optional.of(Phase.AWAITING_BACKUPS);
    }
    if (lastDeletionMillis.isEmpty()) {
      if (hasWriters(state, nowMillis)) {
        return Optional.of(Phase.AWAITING_WRITERS);
      }
      if (hasPacks(
          state,
          stores.stream().filter(it -> !it.mayHold(namespace)).map(ExternalStore::id).toList())) {
        return Optional.of(Phase.AWAITING_STORE);
      }
      lastDeletionMillis =
          OptionalLong.of(
              deletions(state).mapToLong(PendingDeletion::notBeforeMillis).max().orElse(0));
    }
    return deletions(state)
        .filter(it -> it.notBeforeMillis() <= lastDeletionMillis.getAsLong())
        .findAny()
        .map(_ -> Phase.DELETING);
  }

  /// Other namespaces' stripes suit an unconstrained namespace too, but never change for it.
  private boolean isSettled(StateReader state, PlacementGroup group) {
    if (settled.contains(group.id()) || (group.isStriped() && group.sites().isUnconstrained())) {
      return true;
    }
    return group.isComplete()
        && group.satisfiesSiteConstraint(node -> siteOf(state, node))
        && settled.add(group.id());
  }

  /// Estimates the replicas that a placement group has yet to copy or delete.
  private static long remainingReplicas(StateReader state, PlacementGroup group) {
    long chunks = state.total(group.id()).chunks();
    long replicas = chunks * Math.abs(group.writers().size() - group.replicas());
    for (Member member : group.members()) {
      if (member.state() != PlacementGroup.State.FULL) {
        MemberBacklog backlog = state.backlog(member.node(), group.id());
        boolean swept = new RepairState(List.of(state)).isSwept(group, member);
        replicas +=
            !swept ? chunks : member.acceptsWrites() ? backlog.missing() : backlog.deletions();
      }
    }
    return replicas;
  }

  /// Returns whether a client may have uploaded, or may still upload, to an unsuitable placement
  /// group. If an unreachable one commits later, the relocation starts again.
  private boolean hasWriters(StateReader state, long nowMillis) {
    boolean usable = nowMillis - suitedSinceMillis.orElseThrow() < SPARE_CHUNK_MILLIS;
    return RepairState.rows(state, Allocation.all(), Allocation::key)
        .filter(it -> it.namespace() == namespace.id() && isUnsuitable(state, it.pg()))
        .anyMatch(it ->
            usable
                || state
                    .get(Session.key(it.session()))
                    .filter(session -> session.blockedGroups().contains(it.pg()))
                    .isPresent());
  }

  private boolean hasPacks(StateReader state, List<Integer> stores) {
    return !stores.isEmpty()
        && RepairState.rows(state, Pack.all(), Pack::key)
            .anyMatch(pack -> pack.namespace() == namespace.id() && stores.contains(pack.store()));
  }

  /// Returns the deletions in unsuitable placement groups that may concern the namespace: a deleted
  /// chunk has no row that names it. A node that is down counts only if it is at an excluded site.
  private Stream<PendingDeletion> deletions(StateReader state) {
    return state.scanAll(MemberBacklog.all()).stream()
        .filter(it -> it.deletions() > 0 && isUnsuitable(state, it.pg()))
        .filter(it ->
            state
                .get(Node.key(it.node()))
                .filter(
                    node -> node.up() || !namespace.policy().sites().allows(node.location().site()))
                .isPresent())
        .flatMap(it ->
            RepairState.rows(state, PendingDeletion.of(it.node(), it.pg()), PendingDeletion::key))
        .filter(it ->
            state
                .get(Chunk.key(it.chunk()))
                .filter(chunk -> chunk.namespace() != namespace.id())
                .isEmpty());
  }

  private boolean isUnsuitable(StateReader state, int pg) {
    return state
        .get(PlacementGroup.key(pg))
        .filter(group -> !Relocations.suits(group, namespace))
        .isPresent();
  }

  private static String siteOf(StateReader state, int node) {
    return state.get(Node.key(node)).map(it -> it.location().site()).orElse("");
  }
}
