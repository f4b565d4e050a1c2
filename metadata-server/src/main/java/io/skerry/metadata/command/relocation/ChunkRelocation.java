package io.skerry.metadata.command.relocation;

import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Chunk.Secondary;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.RelocationTargets;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.InlineBlocks;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Moves one chunk to a placement group that suits its namespace, or its shards to such a stripe.
///
/// The target first becomes a secondary placement group, whose members fetch the chunk. Once all of
/// them have it, the two groups swap roles. The previous one is then dropped, or kept while a
/// backup refers to it. Each step follows from the current policy and the chunk's row alone, so a
/// new leader or another change of policy needs no special handling.
public final class ChunkRelocation {
  private final StateReader state;
  private final Namespace namespace;
  private final Chunk chunk;

  /// The rows that move together: the shards, or else the chunk itself.
  private final List<Chunk> parts;

  private final boolean misplaced;

  /// The next step for a chunk.
  public enum Step {
    /// It is only where it belongs.
    NONE,
    /// It needs a target.
    START,
    /// The target is fetching it.
    COPY,
    /// The target has it.
    SWITCH,
    /// It has a secondary placement group that is no longer needed.
    DROP,
    /// Only backups need it where it does not belong.
    RETAIN
  }

  /// @param chunk a chunk of the namespace, not a shard
  public ChunkRelocation(StateReader state, Namespace namespace, Chunk chunk) {
    this.state = state;
    this.namespace = namespace;
    this.chunk = chunk;
    this.parts =
        chunk.shardSet().isPresent() ? ErasureCodedChunks.shards(state, chunk) : List.of(chunk);
    this.misplaced = chunk.liveBytes() > 0 && !parts.stream().allMatch(this::isPlaced);
  }

  /// Returns the number of replicas or shards to create; 0 unless files depend on a wrong place.
  public int replicasToCopy() {
    if (!misplaced) {
      return 0;
    }
    return chunk.shardSet().isPresent() ? parts.size() : namespace.policy().replicas();
  }

  public Step next() {
    if (rows().anyMatch(row -> !obsolete(row).isEmpty())) {
      return Step.DROP;
    }
    if (!misplaced) {
      return rows().allMatch(row -> isPlaced(row) && row.secondaries().isEmpty())
          ? Step.NONE
          : Step.RETAIN;
    }
    if (parts.stream().anyMatch(part -> target(part).isEmpty())) {
      return Step.START;
    }
    return parts.stream().allMatch(this::isCopied) ? Step.SWITCH : Step.COPY;
  }

  /// Returns a target for each part, or an empty list if the chunk cannot be copied now.
  public List<PlacementGroup> chooseTargets(RelocationTargets targets, long seed) {
    if (!parts.stream().allMatch(this::isReadable)) {
      return List.of();
    }
    if (chunk.shardSet().isPresent()) {
      return unused(targets.stripe(chunk.shardSet().get().scheme(), seed));
    }
    boolean freesSpace =
        chunk.hasReplicas()
            && group(chunk.pg()).replicas() > namespace.policy().replicas()
            && !StoredCopies.pins(state).covers(chunk.id());
    return unused(targets.group(freesSpace, seed).stream().toList());
  }

  /// An outstanding task for an earlier replica in a target could delete the new one.
  private List<PlacementGroup> unused(List<PlacementGroup> targets) {
    for (int i = 0; i < targets.size(); i++) {
      if (state.get(Garbage.key(parts.get(i).id(), targets.get(i).id())).isPresent()) {
        return List.of();
      }
    }
    return targets;
  }

  /// Performs [Step#START].
  ///
  /// @param targets the result of [#chooseTargets]
  void start(Overlay overlay, List<PlacementGroup> targets) {
    long generation = state.counter(Counter.Kind.GENERATION, namespace.id());
    for (int i = 0; i < targets.size(); i++) {
      Chunk part = parts.get(i);
      PlacementGroup target = targets.get(i);
      if (part.isInline()) {
        InlineBlocks data = InlineBlocks.read(state, part);
        part =
            part.withSaltAndDigest(part.salt(), data.digest()).withStoredBytes(data.storedBytes());
      }
      List<Secondary> secondaries = new ArrayList<>(part.secondaries());
      secondaries.add(new Secondary(target.id(), target.epoch(), 0));
      overlay.put(part.withSecondaries(secondaries));
      for (int node : target.writers()) {
        overlay.put(
            new MissingReplica(node, target.id(), part.id(), /* replace= */ false, generation));
      }
    }
  }

  /// Performs [Step#SWITCH]. The previous placement group becomes a secondary one.
  void switchToTargets(Overlay overlay) {
    BackupPins pins = StoredCopies.pins(state);
    for (Chunk part : parts) {
      Secondary target = target(part).orElseThrow();
      List<Secondary> secondaries = new ArrayList<>(part.secondaries());
      secondaries.remove(target);
      if (part.isInline()) { // backups contain the data
        overlay.delete(InlineBytes.key(part.id()));
        overlay.add(Counter.Kind.INLINE_BYTES, 0, -part.length());
      } else {
        secondaries.add(
            new Secondary(part.pg(), part.epoch(), pins.covers(part.id()) ? pins.newest() : 0));
      }
      overlay.put(part.at(target).withSecondaries(secondaries));
    }
    overlay.add(Counter.Kind.RELOCATIONS, namespace.id(), 1);
  }

  /// Performs [Step#DROP].
  void dropObsolete(Overlay overlay, long notBeforeMillis) {
    for (Chunk row : rows().toList()) {
      List<Secondary> obsolete = obsolete(row);
      if (!obsolete.isEmpty()) {
        overlay.put(
            row.withSecondaries(
                row.secondaries().stream().filter(it -> !obsolete.contains(it)).toList()));
        obsolete.forEach(it -> GarbageRows.discard(overlay, row.at(it), notBeforeMillis));
      }
    }
    overlay.add(Counter.Kind.RELOCATIONS, namespace.id(), 1); // a canceled move never switched
  }

  private Stream<Chunk> rows() {
    return chunk.shardSet().isPresent()
        ? Stream.concat(Stream.of(chunk), parts.stream())
        : parts.stream();
  }

  /// Metadata servers may be at any site, so a constraint excludes inline data.
  private boolean isPlaced(Chunk row) {
    return row.isInline()
        ? namespace.policy().sites().isUnconstrained()
        : !row.hasReplicas() || Relocations.suits(group(row.pg()), namespace);
  }

  private Optional<Secondary> target(Chunk row) {
    return row.secondaries().stream()
        .filter(it ->
            misplaced && row.shardSet().isEmpty() && Relocations.suits(group(it.pg()), namespace))
        .findFirst();
  }

  private List<Secondary> obsolete(Chunk row) {
    return row.secondaries().stream()
        .filter(it -> !target(row).equals(Optional.of(it)))
        .filter(it -> !StoredCopies.pins(state).retains(new RetainedChunk(it.backup(), row.id())))
        .toList();
  }

  private boolean isCopied(Chunk part) {
    return SweepStep.hasEnoughReplicas(state, group(target(part).orElseThrow().pg()), part.id());
  }

  /// A chunk that a target can never fetch would block drains in that placement group too.
  private boolean isReadable(Chunk part) {
    if (part.isInline()) {
      byte[] data = state.get(InlineBytes.key(part.id())).orElseThrow().encrypted();
      return BlockLayout.checksum(data) == part.checksum();
    }
    return ErasureCodedChunks.availableReplicas(state, part) > 0
        || ErasureCodedChunks.isRecoverable(state, part, /* lostNode= */ 0)
        || StoredCopies.repairSource(state, part).isPresent();
  }

  private PlacementGroup group(int id) {
    return state.get(PlacementGroup.key(id)).orElseThrow();
  }
}
