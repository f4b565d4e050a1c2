package io.skerry.storage.heartbeat;

import io.skerry.daemon.heartbeat.LeaderClient;
import io.skerry.proto.rpc.ChunkRef;
import io.skerry.proto.rpc.FailedTask;
import io.skerry.proto.rpc.FetchTask;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.codec.MembershipMessages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends heartbeats to the leader of one metadata group, reporting task results and receiving new
/// tasks.
final class GroupHeartbeatLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupHeartbeatLoop.class);
  private static final long INTERVAL_MILLIS = 1_000;
  private static final long MIN_INTERVAL_MILLIS = 100;
  private static final long MAX_INTERVAL_MILLIS = 5_000;
  private static final int BACKLOG_HEARTBEATS = 8;
  private static final int MAX_REASON_CHARS = 500;

  /// Maximum number of corrupt replicas that the leader accepts per heartbeat.
  private static final int MAX_CORRUPT_REPLICAS = 256;

  /// Low enough for the resulting tasks to fit in the fetch queues.
  private static final int MAX_SUSPECTS = 8;

  private final int group;
  private final LeaderClient leader;
  private final MembershipView membership;
  private final TaskExecutor executor;
  private final DigestResponder digests;
  private final TaskResults results = new TaskResults();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final IdleBackoff backoff = new IdleBackoff();
  private long newestIndex;
  private long newestIncarnation;
  private long newestRollbackMillis;
  private boolean lastSucceeded = true;
  private long busyIntervalMillis = MIN_INTERVAL_MILLIS;

  GroupHeartbeatLoop(
      int group, LeaderClient leader, MembershipView membership, TaskExecutor executor) {
    this.group = group;
    this.leader = leader;
    this.membership = membership;
    this.executor = executor;
    this.digests = new DigestResponder(group, executor.store());
  }

  void start() {
    Thread.ofVirtual().name("group-heartbeat-" + group).start(this::run);
  }

  private void run() {
    long millis = INTERVAL_MILLIS;
    while (sleep(millis)) {
      try {
        millis = membership.serving().map(this::sendHeartbeat).orElse(INTERVAL_MILLIS);
        lastSucceeded = true;
      } catch (RuntimeException e) { // nothing would restart this loop
        logFailure(ErrorTrailer.reason(e));
        millis = INTERVAL_MILLIS;
      }
    }
  }

  /// @return true if the time elapsed, false if stopped or interrupted
  private boolean sleep(long millis) {
    try {
      return !stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void logFailure(String reason) {
    if (lastSucceeded) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", reason)
          .log("group heartbeat failed");
    }
    lastSucceeded = false;
  }

  private long sendHeartbeat(Membership member) {
    Map<ChunkId, TaskResults.Result> batch = results.nextBatch();
    List<ChunkKey> corrupt = executor.corruptReplicas().dueReports(group, MAX_CORRUPT_REPLICAS);
    List<ChunkKey> suspect = executor.corruptReplicas().suspects(group, MAX_SUSPECTS);
    List<TaskResults.Rejection> rejected = results.rejections();
    List<ChunkId> packs = executor.packReports().pending(group);
    int reports = corrupt.size() + suspect.size() + rejected.size() + packs.size();
    if (backoff.skip(batch.size() + reports > 0)) {
      return INTERVAL_MILLIS;
    }
    GroupHeartbeatRequest.Builder request = request(member, batch);
    corrupt.forEach(key -> request.addCorrupt(reference(key)));
    suspect.forEach(key -> request.addSuspect(reference(key)));
    packs.forEach(pack -> request.addSuspectPacks(ChunkMessages.chunk(pack)));
    rejected.forEach(
        it -> request.addRejectedBuilder().setReplica(reference(it.key())).setNode(it.node()));
    GroupHeartbeatReply reply = leader.call(stub -> stub.groupHeartbeat(request.build()));
    results.acknowledge(batch, rejected);
    executor.corruptReplicas().removeSuspects(suspect);
    executor.corruptReplicas().markReported(corrupt);
    executor.packReports().markReported(packs);
    busyIntervalMillis =
        nextBusyIntervalMillis(busyIntervalMillis, executor.queued(), batch.size());
    digests.setRequests(reply.getDigestQueriesList());
    if (acceptIndex(member, reply)) {
      reply.getDeleteList().forEach(this::delete);
      reply.getFetchList().forEach(this::fetch);
      reply.getReadBackList().forEach(this::readBack);
    }
    long requestedMillis =
        reply.getNextHeartbeatMillis() == 0 ? INTERVAL_MILLIS : reply.getNextHeartbeatMillis();
    int tasks = reply.getDeleteCount() + reply.getFetchCount() + reply.getReadBackCount();
    backoff.onResponse(reply.getIndex(), tasks > 0 || requestedMillis < INTERVAL_MILLIS);
    return Math.clamp(
        requestedMillis,
        reply.getFetchCount() > 0 ? busyIntervalMillis : MIN_INTERVAL_MILLIS,
        MAX_INTERVAL_MILLIS);
  }

  /// Returns the minimum heartbeat interval while fetches are pending. It grows while the backlog
  /// lasts for many heartbeats, because resent tasks take bandwidth from the fetches.
  ///
  /// @param done number of tasks completed in the last interval
  static long nextBusyIntervalMillis(long lastMillis, int queued, int done) {
    boolean backlogged = queued > BACKLOG_HEARTBEATS * (done + 1);
    return Math.clamp(
        backlogged ? lastMillis * 2 : lastMillis / 2, MIN_INTERVAL_MILLIS, INTERVAL_MILLIS);
  }

  private GroupHeartbeatRequest.Builder request(
      Membership member, Map<ChunkId, TaskResults.Result> batch) {
    GroupHeartbeatRequest.Builder request =
        GroupHeartbeatRequest.newBuilder()
            .setGroup(group)
            .setNode(member.node())
            .setIncarnation(member.incarnation());
    batch.forEach((chunk, result) -> {
      switch (result) {
        case TaskResults.Deleted(var key) -> request.addDeleted(reference(key));
        case TaskResults.ReadBack _ -> request.addReadBack(ChunkMessages.chunk(chunk));
        case TaskResults.Fetched(var receipt) -> request.addFetched(ChunkMessages.receipt(receipt));
        case TaskResults.Failed(var reason) ->
            request.addFailed(
                FailedTask.newBuilder()
                    .setChunk(ChunkMessages.chunk(chunk))
                    .setReason(reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS))));
      }
    });
    digests.addDigests(request);
    return request;
  }

  private static ChunkRef reference(ChunkKey key) {
    return ChunkRef.newBuilder().setChunk(ChunkMessages.chunk(key.chunk())).setPg(key.pg()).build();
  }

  /// Returns false for a response with an older Raft index than one already seen. Its tasks must be
  /// ignored.
  private boolean acceptIndex(Membership member, GroupHeartbeatReply reply) {
    if (member.incarnation() != newestIncarnation
        || reply.getRollbackMillis() > newestRollbackMillis) {
      newestRollbackMillis = reply.getRollbackMillis();
      newestIncarnation = member.incarnation();
      newestIndex = 0;
    }
    if (reply.getIndex() < newestIndex) {
      return false;
    }
    newestIndex = reply.getIndex();
    return true;
  }

  private void delete(ChunkRef task) {
    ChunkId chunk = ChunkMessages.chunk(task.getChunk());
    checkOwnership(chunk).ifPresent(id -> executor.delete(new ChunkKey(task.getPg(), id), results));
  }

  private void fetch(FetchTask task) {
    checkOwnership(ChunkMessages.chunk(task.getChunk()))
        .ifPresent(id -> executor.fetch(MembershipMessages.replicationTask(task), results));
  }

  private void readBack(FetchTask task) {
    checkOwnership(ChunkMessages.chunk(task.getChunk()))
        .ifPresent(id -> executor.readBack(MembershipMessages.replicationTask(task), results));
  }

  /// Fails a task for another group's chunk: a metadata group may manage only its own.
  private Optional<ChunkId> checkOwnership(ChunkId chunk) {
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
    stopped.countDown();
  }
}
