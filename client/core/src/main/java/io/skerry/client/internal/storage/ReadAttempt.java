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

/// One read request to one replica. All attempts for a range share a lock, on which the reading
/// thread waits.
public final class ReadAttempt
    implements ClientResponseObserver<ReadRequest, BulkMessage<ReadFrame>> {
  /// Bounds read-ahead requests that no thread ever waits for.
  private static final long CALL_SECONDS = 600;

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long STALL_OF_SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A node that is merely busy is rarely unresponsive for this long.
  private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Maximum frame overhead, because the whole frame stays in memory with its blocks.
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

  /// @param lock notified when the attempt completes or fails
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

  /// Returns the number of bytes received so far.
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

  /// Sends the request without blocking.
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
        fail("returned more data than requested", true);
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

  /// Records a failure without cancelling the call. If a call fails while starting, gRPC still
  /// sends the request, which would throw on a cancelled call.
  private void over(String reason, boolean nodeIsToBlame) {
    failure = Optional.of(reason);
    blamed = nodeIsToBlame;
    frames.clear();
    lock.notifyAll();
  }

  /// Returns whether the attempt has completed or failed.
  boolean ended() {
    synchronized (lock) {
      return complete || failure.isPresent();
    }
  }

  /// Returns whether all frames have arrived.
  boolean answered() {
    synchronized (lock) {
      return complete && failure.isEmpty();
    }
  }

  /// Returns the nanoseconds until the stall timeout, and fails the attempt if it has passed.
  ///
  /// @param since when the caller started waiting, by `System.nanoTime()`
  /// @param hasAlternative whether a healthy source exists; if not, even a suspect node gets the
  ///   full timeout
  long giveUpAfter(long since, boolean better) {
    synchronized (lock) {
      long timeout = better && nodes.suspect(member.node()) ? STALL_OF_SUSPECT_NANOS : STALL_NANOS;
      long unexcused = System.nanoTime() - progressAt - (congestion.lostNanos() - lostBefore);
      long left = timeout - Math.min(unexcused, silence(since, timeout));
      if (left <= 0) {
        fail("sent no data for " + TimeUnit.NANOSECONDS.toSeconds(timeout) + " s", true);
      }
      return left;
    }
  }

  /// Returns the nanoseconds until this attempt should be hedged.
  long askOthersAfter(long since) {
    synchronized (lock) {
      long timeout = nodes.timeout(member);
      return timeout - silence(since, timeout);
    }
  }

  /// Returns whether the node appears hung: it has sent nothing recently for this or any other
  /// read.
  boolean hangs(long since) {
    synchronized (lock) {
      return silence(since, HANGING_NANOS) >= HANGING_NANOS
          && nodes.silence(member) >= HANGING_NANOS;
    }
  }

  /// Returns whether this attempt started before the winner or has exceeded its usual time to first
  /// byte.
  boolean slowerThan(ReadAttempt winner) {
    synchronized (lock) {
      return startedAt - winner.startedAt < 0
          || (frames.isEmpty() && System.nanoTime() - startedAt >= nodes.timeout(member));
    }
  }

  /// Returns the time since the last frame. Time before the caller started waiting counts for at
  /// most half the timeout, because the client may have been too busy to receive.
  private long silence(long since, long timeout) {
    long now = System.nanoTime();
    return Math.min(now - progressAt, now - since + timeout / 2);
  }

  /// Returns the frames of a finished attempt.
  ///
  /// @return empty if it failed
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

  /// Cancels this attempt and records it as slow, because another source finished first.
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
        fail("cancelled", false);
      }
      frames.clear();
    }
  }
}
