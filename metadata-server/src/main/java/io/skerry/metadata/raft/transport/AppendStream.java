package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// An ordered stream of log entries or heartbeats to one peer. If one request times out the whole
/// stream fails, because later requests could not be applied either.
final class AppendStream implements ClientResponseObserver<Envelope, Envelope> {
  /// Timeouts allow for this minimum bandwidth, because a timed-out message is resent in full.
  private static final long SLOWEST_BYTES_PER_MILLI = 64;

  private final Endpoint endpoint;
  private final SequencedMap<Long, Pending> pending = new LinkedHashMap<>();
  private Optional<ClientCallStreamObserver<Envelope>> requests = Optional.empty();
  private long lastSequence;

  /// When the oldest request reached the head of the queue. Its timeout counts from then.
  private long headSinceNanos;

  private boolean failed;

  private AppendStream(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  private record Pending(List<OnceCallback> callbacks, long timeoutNanos) {}

  static AppendStream open(ManagedChannel channel, Endpoint endpoint) {
    AppendStream stream = new AppendStream(endpoint);
    ClientCalls.asyncBidiStreamingCall(
        channel.newCall(RaftMethod.APPEND_STREAM, CallOptions.DEFAULT), stream);
    return stream;
  }

  @Override
  public synchronized void beforeStart(ClientCallStreamObserver<Envelope> stream) {
    requests = Optional.of(stream);
  }

  /// Sends requests in call order. Returns false, without sending, if the stream has failed.
  synchronized boolean send(EntryQueue.Append append) {
    if (failed || requests.isEmpty()) {
      return false;
    }
    long sequence = ++lastSequence;
    if (pending.isEmpty()) {
      headSinceNanos = System.nanoTime();
    }
    long millis =
        append.timeoutMillis() + append.request().getData().size() / SLOWEST_BYTES_PER_MILLI;
    pending.put(sequence, new Pending(append.callbacks(), TimeUnit.MILLISECONDS.toNanos(millis)));
    requests.get().onNext(new Envelope(sequence, append.request()));
    return true;
  }

  synchronized boolean hasPending() {
    return !pending.isEmpty();
  }

  /// Returns whether the oldest request has timed out.
  synchronized boolean isOverdue(long nowNanos) {
    return !pending.isEmpty()
        && nowNanos - headSinceNanos > pending.firstEntry().getValue().timeoutNanos();
  }

  @Override
  public void onNext(Envelope response) {
    Pending completed;
    synchronized (this) {
      if (!pending.isEmpty() && pending.firstEntry().getKey() == response.sequence()) {
        headSinceNanos = System.nanoTime();
      }
      completed = pending.remove(response.sequence());
    }
    if (completed != null) {
      completed.callbacks().forEach(callback -> callback.complete(response.message()));
    }
  }

  @Override
  public void onError(Throwable failure) {
    fail(failure);
  }

  @Override
  public void onCompleted() {
    fail(new RemotingException("the stream was closed by " + endpoint));
  }

  /// Cancels the stream and fails all pending requests.
  void fail(Throwable failure) {
    List<Pending> waiting;
    synchronized (this) {
      if (failed) {
        return;
      }
      failed = true;
      waiting = new ArrayList<>(pending.values());
      pending.clear();
      requests.ifPresent(it -> it.cancel("failed", failure));
    }
    for (Pending request : waiting) {
      request.callbacks().forEach(response -> response.fail(failure));
    }
  }
}
