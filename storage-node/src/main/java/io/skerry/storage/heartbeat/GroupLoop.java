package io.skerry.storage.heartbeat;

import io.skerry.daemon.heartbeat.LeaderClient;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FailedTask;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.codec.MembershipMessages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends heartbeats to the leader of one metadata group, reporting task results and receiving new
/// tasks.
final class GroupLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupLoop.class);
  private static final long BEAT_MILLIS = 1_000;
  private static final long MIN_BEAT_MILLIS = 100;
  private static final long MAX_BEAT_MILLIS = 5_000;
  private static final int BEATS_OF_WORK = 8;
  private static final int MAX_REASON_CHARS = 500;

  /// Maximum number of corrupt replicas that the leader accepts per heartbeat.
  private static final int MAX_DAMAGED = 256;

  private final int group;
  private final LeaderClient leader;
  private final MembershipView membership;
  private final TaskExecutor desk;
  private final DigestResponder digests;
  private final ProgressTokenFile mark;
  private final TaskResults results = new TaskResults();
  private final Pace pace = new Pace();
  private long newestIndex;
  private long newestIncarnation;
  private boolean reached = true;
  private long busyMillis = MIN_BEAT_MILLIS;

  GroupLoop(
      int group,
      LeaderClient leader,
      MembershipView membership,
      TaskExecutor desk,
      ProgressTokenFile mark) {
    this.group = group;
    this.leader = leader;
    this.membership = membership;
    this.desk = desk;
    this.digests = new DigestResponder(group, desk.store());
    this.mark = mark;
  }

  void start() {
    Thread.ofVirtual().name("group-heartbeat-" + group).start(this::run);
  }

  private void run() {
    mark.load();
    long millis = BEAT_MILLIS;
    while (pace.pause(millis)) {
      try {
        millis = membership.serving().map(this::beat).orElse(BEAT_MILLIS);
        reached = true;
      } catch (RuntimeException e) { // nothing would restart this loop
        missed(ErrorTrailer.reason(e));
        millis = BEAT_MILLIS;
      }
    }
  }

  private void missed(String reason) {
    if (reached) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", reason)
          .log("group heartbeat failed");
    }
    reached = false;
  }

  private long beat(Membership member) {
    Map<ChunkId, TaskResults.Result> carried = results.next();
    List<ChunkKey> damaged = desk.damaged().news(group, MAX_DAMAGED);
    GroupHeartbeatRequest request = request(member, carried, damaged);
    GroupHeartbeatReply reply = leader.call(stub -> stub.groupHeartbeat(request));
    results.reported(carried);
    desk.damaged().told(damaged);
    busyMillis = busyMillis(busyMillis, desk.queued(), carried.size());
    digests.ask(reply.getQuestionsList());
    if (current(member, reply)) {
      reply.getDeleteList().forEach(this::delete);
      reply.getFetchList().forEach(this::fetch);
      mark.keep(reply.getMark());
    }
    long asked = reply.getNextMillis() == 0 ? BEAT_MILLIS : reply.getNextMillis();
    return Math.clamp(
        asked, reply.getFetchCount() > 0 ? busyMillis : MIN_BEAT_MILLIS, MAX_BEAT_MILLIS);
  }

  /// Returns the minimum heartbeat interval while fetches are pending. It grows while the backlog
  /// lasts for many heartbeats, because resent tasks take bandwidth from the fetches.
  ///
  /// @param done number of tasks completed in the last interval
  static long busyMillis(long lastMillis, int queued, int done) {
    boolean plenty = queued > BEATS_OF_WORK * (done + 1);
    return Math.clamp(plenty ? lastMillis * 2 : lastMillis / 2, MIN_BEAT_MILLIS, BEAT_MILLIS);
  }

  private GroupHeartbeatRequest request(
      Membership member, Map<ChunkId, TaskResults.Result> carried, List<ChunkKey> damaged) {
    GroupHeartbeatRequest.Builder request =
        GroupHeartbeatRequest.newBuilder()
            .setGroup(group)
            .setMark(mark.get())
            .setNode(member.node())
            .setIncarnation(member.incarnation());
    carried.forEach(
        (chunk, result) -> {
          switch (result) {
            case TaskResults.Deleted _ -> request.addDeleted(ChunkMessages.chunk(chunk));
            case TaskResults.Fetched(var receipt) ->
                request.addFetched(ChunkMessages.receipt(receipt));
            case TaskResults.Failed(var reason) ->
                request.addFailed(
                    FailedTask.newBuilder()
                        .setChunk(ChunkMessages.chunk(chunk))
                        .setReason(
                            reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS))));
          }
        });
    damaged.forEach(
        copy ->
            request.addDamaged(
                ChunkRef.newBuilder()
                    .setChunk(ChunkMessages.chunk(copy.chunk()))
                    .setPg(copy.pg())));
    digests.answer(request);
    return request.build();
  }

  /// Returns false for a response with an older Raft index than one already seen. Its tasks must be
  /// ignored.
  private boolean current(Membership member, GroupHeartbeatReply reply) {
    if (member.incarnation() != newestIncarnation) {
      newestIncarnation = member.incarnation();
      newestIndex = 0;
    }
    if (reply.getIndex() < newestIndex) {
      return false;
    }
    newestIndex = reply.getIndex();
    return true;
  }

  private void delete(ChunkRef instruction) {
    ChunkId chunk = ChunkMessages.chunk(instruction.getChunk());
    ours(chunk).ifPresent(id -> desk.delete(new ChunkKey(instruction.getPg(), id), results));
  }

  private void fetch(FetchTask instruction) {
    ours(ChunkMessages.chunk(instruction.getChunk()))
        .ifPresent(id -> desk.fetch(MembershipMessages.order(instruction), results));
  }

  /// Fails a task for another group's chunk: a metadata group may manage only its own.
  private Optional<ChunkId> ours(ChunkId chunk) {
    if (chunk.group() == group) {
      return Optional.of(chunk);
    }
    results.add(
        chunk, new TaskResults.Failed("the chunk belongs to metadata group " + chunk.group()));
    return Optional.empty();
  }

  int unreported() {
    return results.size();
  }

  @Override
  public void close() {
    pace.stop();
  }
}
