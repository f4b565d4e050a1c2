package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;

/// Delays a deletion that leaves data in unreplicated copies until their nodes have read them back
/// from disk (P6). This applies to a moved shard, a moved sole replica, and the replicas of an
/// erasure-coded chunk. A new leader repeats the reads. Thread-safe.
final class ReadBackTracker {
  /// How long a deletion is permitted after its last read-back.
  static final Duration VALIDITY = Duration.ofSeconds(30);

  /// Time after which the read-backs of one deletion start over if some are still pending.
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /// Maximum number of pending read-backs per node.
  private static final int MAX_PENDING = 256;

  private final LongSupplier nanos;

  /// Keyed by the chunk to delete.
  private final Map<ChunkId, Check> checks = new LinkedHashMap<>();

  private final Map<Integer, Map<ChunkId, Request>> pending = new HashMap<>();

  /// @param epoch of its placement group, so that a membership change voids the read-back
  private record Copy(ChunkId chunk, int node, int epoch) {}

  /// @param unread number of copies that are not confirmed yet
  private record Check(List<Copy> copies, int unread, long expiryNanos) {}

  /// @param sentNanos when the task was last sent. It is resent with every heartbeat, so this dates
  ///   a result even if the node was disconnected in between
  private record Request(ChunkId copy, OptionalLong sentNanos) {}

  /// @param nanos a monotonic clock
  ReadBackTracker(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Returns whether a surplus replica of a live chunk may be deleted. If not, requests the
  /// read-backs that this needs.
  synchronized boolean permitsDeletion(StateReader state, Chunk chunk) {
    Optional<List<Copy>> copies = remainingCopies(state, chunk);
    if (copies.filter(List::isEmpty).isPresent()) {
      return true;
    }
    Check check = checks.get(chunk.id());
    if (check != null && isCurrent(check, copies)) {
      return check.unread() == 0;
    }
    cancel(chunk.id());
    if (copies.isPresent()
        && copies.get().stream().allMatch(copy -> pending(copy.node()).size() < MAX_PENDING)) {
      checks.put(
          chunk.id(),
          new Check(copies.get(), copies.get().size(), nanos.getAsLong() + TIMEOUT.toNanos()));
      for (Copy copy : copies.get()) {
        pending(copy.node()).put(chunk.id(), new Request(copy.chunk(), OptionalLong.empty()));
      }
    }
    return false;
  }

  /// Returns the deletions whose read-backs are complete, and discards obsolete ones.
  synchronized List<Garbage> completed(StateReader state) {
    long now = nanos.getAsLong();
    List<Garbage> rows = new ArrayList<>();
    List<ChunkId> obsolete = new ArrayList<>();
    checks.forEach((id, check) -> {
      if (now - check.expiryNanos() >= 0) {
        obsolete.add(id);
      } else if (check.unread() == 0) {
        if (!rows.addAll(state.scanAll(Garbage.of(id)))) {
          obsolete.add(id);
        }
      }
    });
    obsolete.forEach(this::cancel);
    return rows;
  }

  /// Handles a node's heartbeat. A node reports a failed read-back as a corrupt replica.
  ///
  /// @param intact the chunks that the node has read back successfully
  /// @return the chunks that it must read back
  synchronized List<ChunkId> exchange(StateReader state, int node, Set<ChunkId> intact) {
    long now = nanos.getAsLong();
    List<ChunkId> tasks = new ArrayList<>();
    new LinkedHashMap<>(pending(node))
        .forEach((id, request) -> {
          Check check = Objects.requireNonNull(checks.get(id));
          if (!isCurrent(
              check, state.get(Chunk.key(id)).flatMap(chunk -> remainingCopies(state, chunk)))) {
            cancel(id);
          } else if (intact.contains(request.copy()) && request.sentNanos().isPresent()) {
            pending(node).remove(id);
            long expiry =
                check.unread() > 1
                    ? check.expiryNanos()
                    : request.sentNanos().getAsLong() + VALIDITY.toNanos();
            checks.put(id, new Check(check.copies(), check.unread() - 1, expiry));
          } else {
            pending(node).put(id, new Request(request.copy(), OptionalLong.of(now)));
            tasks.add(request.copy());
          }
        });
    return tasks;
  }

  private boolean isCurrent(Check check, Optional<List<Copy>> copies) {
    return nanos.getAsLong() - check.expiryNanos() < 0
        && copies.equals(Optional.of(check.copies()));
  }

  private void cancel(ChunkId id) {
    Check check = checks.remove(id);
    if (check != null) {
      check.copies().forEach(copy -> pending(copy.node()).remove(id));
    }
  }

  private Map<ChunkId, Request> pending(int node) {
    return pending.computeIfAbsent(node, any -> new LinkedHashMap<>());
  }

  /// Returns the unreplicated copies that remain after the deletion, each on a different node, or
  /// empty if one is unavailable.
  private static Optional<List<Copy>> remainingCopies(StateReader state, Chunk chunk) {
    List<Copy> copies = new ArrayList<>();
    for (Chunk part :
        chunk.hasReplicas() ? List.of(chunk) : ErasureCodedChunks.shards(state, chunk)) {
      PlacementGroup group = state.get(PlacementGroup.key(part.pg())).orElseThrow();
      if (group.replicas() > 1) {
        continue;
      }
      Optional<Integer> holder =
          ErasureCodedChunks.holders(state, part).reversed().stream()
              .filter(node -> state.get(Node.key(node)).filter(Node::up).isPresent())
              .findFirst();
      if (holder.isEmpty()) {
        return Optional.empty();
      }
      copies.add(new Copy(part.id(), holder.get(), group.epoch()));
    }
    return Optional.of(copies);
  }
}
