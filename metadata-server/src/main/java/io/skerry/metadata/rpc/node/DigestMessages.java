package io.skerry.metadata.rpc.node;

import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.DigestProbe;
import io.skerry.metadata.maintenance.antientropy.DigestResult;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.proto.rpc.DigestAnswer;
import io.skerry.proto.rpc.DigestQuestion;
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
  static List<DigestQuestion> exchange(
      AntiEntropy convergence, int node, GroupHeartbeatRequest request) {
    long chunks = request.getDigestsList().stream().mapToLong(DigestAnswer::getChunksCount).sum();
    if (request.getDigestsCount() > MAX_RESPONSES
        || chunks > MAX_CHUNKS
        || request.getPlacementGroupsCount() > MAX_PLACEMENT_GROUPS) {
      convergence.malformed(node, "its digest response exceeds the size limits");
      return List.of();
    }
    List<DigestResult> responses =
        request.getDigestsList().stream().map(DigestMessages::answer).toList();
    return convergence.heartbeat(node, request.getPlacementGroupsList(), responses).stream()
        .map(DigestMessages::message)
        .toList();
  }

  private static DigestResult answer(DigestAnswer message) {
    Optional<ChunkId> until =
        message.hasUntil()
            ? Optional.of(RequestMapper.chunk(message.getUntil()))
            : Optional.empty();
    return new DigestResult(
        message.getNumber(),
        new ChunkDigest(message.getCount(), message.getHigh(), message.getLow()),
        message.getChunksList().stream()
            .map(
                held ->
                    new DigestResult.Held(
                        RequestMapper.chunk(held.getChunk()), held.getLength(), held.getChecksum()))
            .toList(),
        until);
  }

  private static DigestQuestion message(DigestProbe question) {
    DigestQuestion.Builder message =
        DigestQuestion.newBuilder()
            .setNumber(question.number())
            .setPg(question.pg())
            .setTo(RequestMapper.chunk(question.to()))
            .setWhole(question.whole())
            .setList(question.list());
    if (!question.whole()) {
      message.setFrom(RequestMapper.chunk(question.from()));
    }
    question.except().forEach(chunk -> message.addExcept(RequestMapper.chunk(chunk)));
    return message.build();
  }
}
