package io.skerry.metadata.rpc.node;

import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.DigestProbe;
import io.skerry.metadata.maintenance.antientropy.DigestResult;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.proto.rpc.ChunkDigestReply;
import io.skerry.proto.rpc.ChunkDigestRequest;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Converts anti-entropy digest requests and responses to and from protobuf.
final class DigestMessages {
  /// Maximum number of digests per heartbeat. The following limits also apply per heartbeat.
  private static final int MAX_RESPONSES = 256;

  private static final int MAX_CHUNKS = 8 * DigestResult.MAX_LISTED;
  private static final int MAX_PLACEMENT_GROUPS = 4_096;

  private DigestMessages() {}

  /// Passes a heartbeat's digests to anti-entropy and returns the next digest requests for the
  /// node.
  static List<ChunkDigestRequest> exchange(
      AntiEntropy antiEntropy, int node, GroupHeartbeatRequest request) {
    long chunks =
        request.getDigestsList().stream().mapToLong(ChunkDigestReply::getChunksCount).sum();
    if (request.getDigestsCount() > MAX_RESPONSES
        || chunks > MAX_CHUNKS
        || request.getPlacementGroupsCount() > MAX_PLACEMENT_GROUPS) {
      antiEntropy.reportMalformed(node, "its digest response exceeds the size limits");
      return List.of();
    }
    List<DigestResult> responses =
        request.getDigestsList().stream().map(DigestMessages::fromProto).toList();
    return antiEntropy.heartbeat(node, request.getPlacementGroupsList(), responses).stream()
        .map(DigestMessages::toProto)
        .toList();
  }

  private static DigestResult fromProto(ChunkDigestReply message) {
    Optional<ChunkId> until =
        message.hasTruncatedAt()
            ? Optional.of(RequestMapper.chunk(message.getTruncatedAt()))
            : Optional.empty();
    return new DigestResult(
        message.getQueryId(),
        new ChunkDigest(message.getCount(), message.getHigh(), message.getLow()),
        message.getChunksList().stream()
            .map(stored ->
                new DigestResult.StoredChunk(
                    RequestMapper.chunk(stored.getChunk()),
                    stored.getLength(),
                    stored.getChecksum()))
            .toList(),
        until);
  }

  private static ChunkDigestRequest toProto(DigestProbe probe) {
    ChunkDigestRequest.Builder message =
        ChunkDigestRequest.newBuilder()
            .setQueryId(probe.id())
            .setPg(probe.pg())
            .setTo(RequestMapper.chunk(probe.to()))
            .setFromStart(probe.whole())
            .setIncludeChunks(probe.list());
    if (!probe.whole()) {
      message.setFrom(RequestMapper.chunk(probe.from()));
    }
    probe.excluded().forEach(chunk -> message.addExcluded(RequestMapper.chunk(chunk)));
    return message.build();
  }
}
