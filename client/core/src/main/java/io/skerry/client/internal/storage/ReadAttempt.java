package io.skerry.client.internal.storage;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.net.Congestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One range on its way from one member. All attempts for a range are guarded by one lock, on which
/// the reader of the range waits.
public final class ReadAttempt
    implements ClientResponseObserver<ReadRequest, BulkMessage<ReadFrame>> {
  /// Nobody may have waited for a range that was fetched ahead; it does not stay for ever.
  private static final long CALL_SECONDS = 600;

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long STALL_OF_SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A node that is only busy is seldom silent for so long.
  private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Of a frame beside its blocks; all of a frame stays in memory with them.
  private static final int MAX_ENVELOPE_BYTES = 128 << 10;

  private final ChunkReplica member;
  private final StorageNodeTracker nodes;
  private final BlockRequest request;
  private final Object lock;
  private final Congestion congestion;
  private final long startedAt = System.nanoTime();
  private final List<BlockRun> frames = new ArrayList<>();
  private Optional<ClientCallStreamObserver<ReadRequest>> stream = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private boolean blamed;
  private boolean complete;
  private long bytes;
  private long progressAt = System.nanoTime();
  private long lostBefore;

  /// @param lock notified when the attempt has ended, in one way or the other
  ReadAttempt(ChunkReplica member, StorageNodeTracker nodes, BlockRequest request, Object lock) {
    this.member = member;
    this.nodes = nodes;
    this.request = request;
    this.lock = lock;
    this.congestion = nodes.congestion(member);
    this.lostBefore = congestion.lostNanos();
  }

  public ChunkReplica member() {
    return member;
  }

  boolean congested() {
    return congestion.lasts();
  }

  /// That have come so far.
  long bytes() {
    synchronized (lock) {
      return bytes;
    }
  }

  private ReadRequest message() {
    return ReadRequest.newBuilder()
        .setCapability(member.proof())
        .setFirstBlock(request.firstBlock())
        .setBlocks(request.blocks())
        .build();
  }

  /// Sends the request; nothing waits here.
  void ask() {
    synchronized (lock) {
      if (!ended()) {
        ClientCalls.asyncServerStreamingCall(call(), message(), this);
      }
    }
  }

  private ClientCall<ReadRequest, BulkMessage<ReadFrame>> call() {
    return nodes.call(
        member,
        BulkMethods.read(),
        CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS));
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<ReadRequest> requests) {
    synchronized (lock) {
      stream = Optional.of(requests);
    }
  }

  @Override
  public void onNext(BulkMessage<ReadFrame> frame) {
    synchronized (lock) {
      if (ended()) {
        return;
      }
      if (frames.isEmpty()) {
        nodes.answered(member, System.nanoTime() - startedAt);
      }
      progressAt = System.nanoTime();
      lostBefore = congestion.lostNanos();
      int size = frame.payloadBytes();
      bytes += size;
      if (bytes > request.encryptedBytes()
          || frames.size() == request.blocks()
          || frame.run().filter(run -> run.bytes().length - size <= MAX_ENVELOPE_BYTES).isEmpty()) {
        fail("sent more than it was asked for", true);
        return;
      }
      frame.run().ifPresent(frames::add);
      nodes.read(member, size);
    }
  }

  @Override
  public void onError(Throwable cause) {
    synchronized (lock) {
      if (!ended()) {
        boolean blame = ErrorTrailer.detail(cause).map(Failures::blames).orElse(true);
        over(ErrorTrailer.reason(cause), blame);
      }
    }
  }

  @Override
  public void onCompleted() {
    synchronized (lock) {
      if (!ended()) {
        nodes.finished(member);
      }
      complete = true;
      lock.notifyAll();
    }
  }

  private void fail(String reason, boolean nodeIsToBlame) {
    over(reason, nodeIsToBlame);
    stream.ifPresent(requests -> requests.cancel(reason, null));
  }

  /// Notes a failure. A call that has ended by itself must not be cancelled as well: when it ends
  /// while it begins, gRPC would still send the request and find its call cancelled.
  private void over(String reason, boolean nodeIsToBlame) {
    failure = Optional.of(reason);
    blamed = nodeIsToBlame;
    frames.clear();
    lock.notifyAll();
  }

  /// Whether all frames are there, or none will come any more.
  boolean ended() {
    synchronized (lock) {
      return complete || failure.isPresent();
    }
  }

  /// Whether all frames are there.
  boolean answered() {
    synchronized (lock) {
      return complete && failure.isEmpty();
    }
  }

  /// How long to wait on before the member is given up; that is done here when it was silent for
  /// too long.
  ///
  /// @param since when somebody began to wait for the range, as of System.nanoTime()
  /// @param better whether there is a member that nobody suspects; if not, a slow one is the best
  long giveUpAfter(long since, boolean better) {
    synchronized (lock) {
      long timeout = better && nodes.suspect(member.node()) ? STALL_OF_SUSPECT_NANOS : STALL_NANOS;
      long unexcused = System.nanoTime() - progressAt - (congestion.lostNanos() - lostBefore);
      long left = timeout - Math.min(unexcused, silence(since, timeout));
      if (left <= 0) {
        fail("sent nothing for " + TimeUnit.NANOSECONDS.toSeconds(timeout) + " s", true);
      }
      return left;
    }
  }

  /// How long to wait on before somebody else is asked, too.
  long askOthersAfter(long since) {
    synchronized (lock) {
      long timeout = nodes.timeout(member);
      return timeout - silence(since, timeout);
    }
  }

  /// Whether it has been silent for so long that it seems to hang, in all other reads, too.
  boolean hangs(long since) {
    synchronized (lock) {
      return silence(since, HANGING_NANOS) >= HANGING_NANOS
          && nodes.silence(member) >= HANGING_NANOS;
    }
  }

  /// Whether it began before the winner, or has not begun to answer in its usual time.
  boolean slowerThan(ReadAttempt winner) {
    synchronized (lock) {
      return startedAt - winner.startedAt < 0
          || (frames.isEmpty() && System.nanoTime() - startedAt >= nodes.timeout(member));
    }
  }

  /// Time without a frame; at most half of the patience of it before somebody waited for the range,
  /// since nobody may have had time to receive any.
  private long silence(long since, long timeout) {
    long now = System.nanoTime();
    return Math.min(now - progressAt, now - since + timeout / 2);
  }

  /// What came, when it has ended.
  ///
  /// @return empty when the member failed
  public Optional<List<BlockRun>> frames() {
    synchronized (lock) {
      if (failure.isPresent()) {
        if (blamed) {
          nodes.failed(member);
        }
        return Optional.empty();
      }
      return Optional.of(frames);
    }
  }

  public String failure() {
    synchronized (lock) {
      return member.name() + ": " + failure.orElse("no failure");
    }
  }

  /// Another member has sent all.
  void overtaken() {
    synchronized (lock) {
      if (!ended()) {
        nodes.overtaken(member, System.nanoTime() - startedAt);
      }
      cancel();
    }
  }

  void cancel() {
    synchronized (lock) {
      if (!ended()) {
        fail("not wanted any more", false);
      }
      frames.clear();
    }
  }
}
