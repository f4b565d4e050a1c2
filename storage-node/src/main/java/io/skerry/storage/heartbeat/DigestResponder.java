package io.skerry.storage.heartbeat;

import io.skerry.proto.rpc.DigestAnswer;
import io.skerry.proto.rpc.DigestQuestion;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.rpc.HeldChunk;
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
  private static final int MAX_QUESTIONS = 256;

  private static final int MAX_EXCEPT = 16_384;

  /// Maximum number of rows scanned per request.
  private static final int MAX_ROWS = 4_096;

  /// Maximum number of chunks listed per response.
  private static final int MAX_LISTED = 512;

  private static final int MAX_PLACEMENT_GROUPS = 4_096;

  private final int group;
  private final ChunkStore store;
  private List<DigestQuestion> asked = List.of();

  DigestResponder(int group, ChunkStore store) {
    this.group = group;
    this.store = store;
  }

  /// Stores the requests to serve in the next heartbeat. Drops all of them if they exceed the
  /// limits.
  void ask(List<DigestQuestion> questions) {
    long except = questions.stream().mapToLong(DigestQuestion::getExceptCount).sum();
    if (questions.size() > MAX_QUESTIONS || except > MAX_EXCEPT) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("requests", questions.size())
          .addKeyValue("excluded", except)
          .log("dropped oversized digest requests");
      asked = List.of();
    } else {
      asked = List.copyOf(questions);
    }
  }

  /// Adds the requested digests to a heartbeat. Adds nothing until the store's totals are
  /// available.
  void answer(GroupHeartbeatRequest.Builder request) {
    List<DigestQuestion> questions = asked;
    asked = List.of();
    try {
      boolean _ = store.look(held -> answer(held, questions, request));
    } catch (ChunkRefusedException e) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", e.getMessage())
          .log("cannot compute digests");
    }
  }

  private boolean answer(
      ChunkInventory held, List<DigestQuestion> questions, GroupHeartbeatRequest.Builder request) {
    if (!held.counted()) {
      return false;
    }
    held.placementGroups(group).stream()
        .limit(MAX_PLACEMENT_GROUPS)
        .forEach(request::addPlacementGroups);
    for (DigestQuestion question : questions) {
      (question.getWhole() ? whole(held, question) : Optional.of(range(held, question)))
          .ifPresent(request::addDigests);
    }
    return true;
  }

  /// Computes the digest of all chunks below the bound by subtracting those above it from the
  /// total. These are few: only the chunks written since the leader made the request.
  private Optional<DigestAnswer> whole(ChunkInventory held, DigestQuestion question) {
    int pg = question.getPg();
    ChunkId bound = ChunkMessages.chunk(question.getTo());
    ChunkId last = new ChunkId(bound.high(), -1);
    ChunkInventory.Page behind = held.range(pg, group, bound, last, MAX_ROWS);
    if (behind.until().isPresent()) {
      // the bound is too old; the next request will have a newer one
      return Optional.empty(); 
    }
    ChunkDigest digest = held.total(pg, group);
    for (ChunkRecord chunk : behind.chunks()) {
      digest = digest.minus(chunk.digest());
    }
    for (ChunkId except : except(question)) {
      Optional<ChunkRecord> chunk = held.find(new ChunkKey(pg, except));
      if (chunk.isPresent() && except.group() == group && except.compareTo(bound) < 0) {
        digest = digest.minus(chunk.get().digest());
      }
    }
    return Optional.of(message(question, digest).build());
  }

  private DigestAnswer range(ChunkInventory held, DigestQuestion question) {
    Set<ChunkId> except = except(question);
    ChunkInventory.Page page =
        held.range(
            question.getPg(),
            group,
            ChunkMessages.chunk(question.getFrom()),
            ChunkMessages.chunk(question.getTo()),
            question.getList() ? MAX_LISTED : MAX_ROWS);
    List<ChunkRecord> chunks =
        page.chunks().stream().filter(chunk -> !except.contains(chunk.key().chunk())).toList();
    ChunkDigest digest =
        chunks.stream().map(ChunkRecord::digest).reduce(ChunkDigest.EMPTY, ChunkDigest::plus);
    DigestAnswer.Builder response = message(question, digest);
    page.until().map(ChunkMessages::chunk).ifPresent(response::setUntil);
    if (question.getList()) {
      chunks.forEach(chunk -> response.addChunks(named(chunk)));
    }
    return response.build();
  }

  private static Set<ChunkId> except(DigestQuestion question) {
    Set<ChunkId> except = new HashSet<>();
    question.getExceptList().forEach(chunk -> except.add(ChunkMessages.chunk(chunk)));
    return except;
  }

  private static DigestAnswer.Builder message(DigestQuestion question, ChunkDigest digest) {
    return DigestAnswer.newBuilder()
        .setNumber(question.getNumber())
        .setCount(digest.count())
        .setHigh(digest.high())
        .setLow(digest.low());
  }

  private static HeldChunk named(ChunkRecord chunk) {
    return HeldChunk.newBuilder()
        .setChunk(ChunkMessages.chunk(chunk.key().chunk()))
        .setLength(chunk.length())
        .setChecksum(chunk.checksum())
        .build();
  }
}
