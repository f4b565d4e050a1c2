package io.skerry.storage.heartbeat;

import io.skerry.proto.rpc.ChunkDigestReply;
import io.skerry.proto.rpc.ChunkDigestRequest;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.StoredChunkInfo;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.codec.ChunkMessages;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Computes the anti-entropy digests that one metadata group's leader requests. All digests in a
/// heartbeat come from one snapshot. Not thread-safe.
final class DigestResponder {
  private static final Logger log = LoggerFactory.getLogger(DigestResponder.class);

  /// Maximum number of digest requests per heartbeat. The next limit applies to their excluded IDs
  /// in total.
  private static final int MAX_REQUESTS = 256;

  private static final int MAX_EXCLUDED = 16_384;

  /// Maximum number of rows scanned per request.
  private static final int MAX_ROWS = 4_096;

  /// Maximum number of chunks listed per response.
  private static final int MAX_LISTED = 512;

  private static final int MAX_PLACEMENT_GROUPS = 4_096;

  private final int group;
  private final ChunkStore store;
  private List<ChunkDigestRequest> pending = List.of();

  DigestResponder(int group, ChunkStore store) {
    this.group = group;
    this.store = store;
  }

  /// Stores the requests to serve in the next heartbeat. Drops all of them if they exceed the
  /// limits.
  void setRequests(List<ChunkDigestRequest> probes) {
    long excluded = probes.stream().mapToLong(ChunkDigestRequest::getExcludedCount).sum();
    if (probes.size() > MAX_REQUESTS || excluded > MAX_EXCLUDED) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("requests", probes.size())
          .addKeyValue("excluded", excluded)
          .log("dropped oversized digest requests");
      pending = List.of();
    } else {
      pending = List.copyOf(probes);
    }
  }

  /// Adds the requested digests to a heartbeat. Adds nothing until the store's totals are
  /// available.
  void addDigests(GroupHeartbeatRequest.Builder request) {
    List<ChunkDigestRequest> probes = pending;
    pending = List.of();
    try {
      boolean _ = store.withInventory(inventory -> addDigests(inventory, probes, request));
    } catch (ChunkRefusedException e) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", e.getMessage())
          .log("cannot compute digests");
    }
  }

  private boolean addDigests(
      ChunkInventory inventory,
      List<ChunkDigestRequest> probes,
      GroupHeartbeatRequest.Builder request) {
    if (!inventory.hasTotals()) {
      return false;
    }
    inventory.placementGroups(group).stream()
        .limit(MAX_PLACEMENT_GROUPS)
        .forEach(request::addPlacementGroups);
    for (ChunkDigestRequest probe : probes) {
      (probe.getFromStart()
              ? fullDigest(inventory, probe)
              : Optional.of(rangeDigest(inventory, probe)))
          .ifPresent(request::addDigests);
    }
    return true;
  }

  /// Computes the digest of all chunks below the bound by subtracting those above it from the
  /// total. These are few: only the chunks written since the leader made the request.
  private Optional<ChunkDigestReply> fullDigest(
      ChunkInventory inventory, ChunkDigestRequest probe) {
    int pg = probe.getPg();
    ChunkId bound = ChunkMessages.chunk(probe.getTo());
    ChunkId last = new ChunkId(bound.high(), -1);
    ChunkInventory.Page newer = inventory.range(pg, group, bound, last, MAX_ROWS);
    if (newer.until().isPresent()) {
      // the bound is too old; the next request will have a newer one
      return Optional.empty();
    }
    ChunkDigest digest = inventory.total(pg, group);
    for (ChunkRecord chunk : newer.chunks()) {
      digest = digest.minus(chunk.digest());
    }
    for (ChunkId excluded : excludedIds(probe)) {
      Optional<ChunkRecord> chunk = inventory.find(new ChunkKey(pg, excluded));
      if (chunk.isPresent() && excluded.group() == group && excluded.compareTo(bound) < 0) {
        digest = digest.minus(chunk.get().digest());
      }
    }
    return Optional.of(message(probe, digest).build());
  }

  private ChunkDigestReply rangeDigest(ChunkInventory inventory, ChunkDigestRequest probe) {
    Set<ChunkId> excluded = excludedIds(probe);
    ChunkInventory.Page page =
        inventory.range(
            probe.getPg(),
            group,
            ChunkMessages.chunk(probe.getFrom()),
            ChunkMessages.chunk(probe.getTo()),
            probe.getIncludeChunks() ? MAX_LISTED : MAX_ROWS);
    List<ChunkRecord> chunks =
        page.chunks().stream().filter(chunk -> !excluded.contains(chunk.key().chunk())).toList();
    ChunkDigest digest =
        chunks.stream().map(ChunkRecord::digest).reduce(ChunkDigest.EMPTY, ChunkDigest::plus);
    ChunkDigestReply.Builder response = message(probe, digest);
    page.until().map(ChunkMessages::chunk).ifPresent(response::setTruncatedAt);
    if (probe.getIncludeChunks()) {
      chunks.forEach(chunk -> response.addChunks(toProto(chunk)));
    }
    return response.build();
  }

  private static Set<ChunkId> excludedIds(ChunkDigestRequest probe) {
    Set<ChunkId> excluded = new HashSet<>();
    probe.getExcludedList().forEach(chunk -> excluded.add(ChunkMessages.chunk(chunk)));
    return excluded;
  }

  private static ChunkDigestReply.Builder message(ChunkDigestRequest probe, ChunkDigest digest) {
    return ChunkDigestReply.newBuilder()
        .setQueryId(probe.getQueryId())
        .setCount(digest.count())
        .setHigh(digest.high())
        .setLow(digest.low());
  }

  private static StoredChunkInfo toProto(ChunkRecord chunk) {
    return StoredChunkInfo.newBuilder()
        .setChunk(ChunkMessages.chunk(chunk.key().chunk()))
        .setLength(chunk.length())
        .setChecksum(chunk.checksum())
        .build();
  }
}
