package io.skerry.daemon.heartbeat;

import io.grpc.Channel;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.Ticks;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.wire.ErrorTrailer;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a heartbeat to the root group leader every second, on its own thread. The responses also
/// update the list of metadata servers and renew the certificate. Thread-safe.
public final class HeartbeatClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatClient.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final long STOP_MILLIS = 3_000;

  /// Errors that abort startup. A registered node keeps retrying after any error.
  private static final Set<ErrorCode> PERMANENT_ERRORS =
      Set.of(
          ErrorCode.WRONG_CLUSTER,
          ErrorCode.INCOMPATIBLE_VERSION,
          ErrorCode.CLOCK_SKEW,
          ErrorCode.ROLE_REFUSED,
          ErrorCode.NODE_REMOVED,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.INVALID_ARGUMENT);

  private final HeartbeatSource source;
  private final PersistedServerList servers;
  private final LeaderClient leader;
  private final Handler handler;
  private final Thread thread = Thread.ofPlatform().name("heartbeat").unstarted(this::run);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CompletableFuture<Integer> registration = new CompletableFuture<>();
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final LongAdder successes = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private boolean connected = true;

  /// The role-specific part of a heartbeat. An exception fails only the current heartbeat.
  public interface Handler {
    /// Returns the fields to add to the next request.
    HeartbeatRequest report();

    /// Checks a response before any part of it is used, and throws to discard it.
    default void validate(HeartbeatReply response) throws IOException {}

    /// Applies a response. Not called for the final heartbeat.
    ///
    /// @param sentAtNanos [System#nanoTime] before the request was sent: the start of the lease
    void accept(HeartbeatReply response, long sentAtNanos);

    /// Whether the node has failed permanently and must leave the cluster. Must not throw.
    default boolean failed() {
      return false;
    }
  }

  /// @param channels returns the channel to a metadata server's `host:port`; the caller closes it
  public HeartbeatClient(
      HeartbeatSource source,
      PersistedServerList servers,
      Function<String, Channel> channels,
      Handler handler) {
    this.source = source;
    this.servers = servers;
    this.leader = new LeaderClient(channels, servers);
    this.handler = handler;
  }

  /// Starts sending heartbeats. Call at most once.
  public void start() {
    thread.start();
  }

  /// Waits without a time limit for the first successful heartbeat.
  ///
  /// @return the id of this node
  /// @throws StartRefusedException if the cluster rejects the node or the wait is interrupted
  public int awaitRegistration() throws StartRefusedException {
    try {
      return registration.get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      String reason = ErrorTrailer.reason(cause);
      throw new StartRefusedException(
          refusalCode(cause), source.subject(), "the cluster rejected this node: " + reason, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartRefusedException(
          RefusalCode.INTERRUPTED, source.subject(), "interrupted while joining the cluster", e);
    }
  }

  private static RefusalCode refusalCode(Throwable failure) {
    return switch (errorCode(failure)) {
      case NODE_REMOVED -> RefusalCode.NODE_REMOVED;
      case CLOCK_SKEW -> RefusalCode.CLOCK_REJECTED;
      default -> RefusalCode.REJECTED_BY_CLUSTER;
    };
  }

  private static ErrorCode errorCode(Throwable failure) {
    return ErrorTrailer.detail(failure)
        .map(it -> ErrorCode.ofNumber(it.getCode()))
        .orElse(ErrorCode.UNAVAILABLE);
  }

  /// Whether the cluster has neither accepted nor rejected this node yet.
  public boolean isStarting() {
    return !registration.isDone();
  }

  /// Waits until [Handler#failed] is true and the final heartbeat has been attempted.
  public void awaitFailure() {
    failure.join();
  }

  /// Registers the heartbeat counters.
  public void registerMetrics(ServerMetrics metrics) {
    String name = "skerry_heartbeats_total";
    String help = "Heartbeats to the root group leader, by result: success or failure.";
    metrics.withLabel("result", "success").counter(name, help, successes::sum);
    metrics.withLabel("result", "failure").counter(name, help, failures::sum);
  }

  private void run() {
    try {
      do {
        if (handler.failed()) {
          sendFinalHeartbeat();
          failure.complete(null);
          return;
        }
        heartbeat();
      } while (!stopped.await(Ticks.nanosUntilNext(INTERVAL), TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void heartbeat() {
    try {
      AtomicLong sentAtNanos = new AtomicLong();
      HeartbeatReply response = send(/* stopping= */ false, sentAtNanos);
      handler.accept(response, sentAtNanos.get());
      successes.increment();
      if (!connected || isStarting()) {
        LOG.atInfo()
            .addKeyValue("node", response.getNode())
            .addKeyValue("leader", leader.address())
            .log("connected to leader");
      }
      connected = true;
      registration.complete(response.getNode());
    } catch (IOException | RuntimeException e) {
      failures.increment();
      ErrorCode code = errorCode(e);
      if (connected) {
        LOG.atWarn()
            .addKeyValue("server", leader.address())
            .addKeyValue("code", code)
            .addKeyValue("error", ErrorTrailer.reason(e))
            .log("heartbeat failed");
      }
      connected = false;
      if (PERMANENT_ERRORS.contains(code)) {
        registration.completeExceptionally(e);
      }
    }
  }

  private HeartbeatReply send(boolean stopping, AtomicLong sentAtNanos) throws IOException {
    HeartbeatRequest report = handler.report();
    HeartbeatRequest.Builder request =
        source.newRequest().mergeFrom(report).setStopping(stopping).setStarting(isStarting());
    HeartbeatReply response =
        leader.call(stub -> {
          // Time spent on failed attempts must not shorten the lease or look like clock skew.
          sentAtNanos.set(System.nanoTime());
          return stub.heartbeat(request.setClockMillis(source.clockMillis()).build());
        });
    Optional<String> incompatible =
        FormatLevel.incompatibility(response.getFormatLevel(), FormatLevel.supported());
    if (incompatible.isPresent()) {
      throw ErrorTrailer.exception(ErrorCode.INCOMPATIBLE_VERSION, incompatible.get());
    }
    handler.validate(response);
    servers.update(response.getServers());
    source.renewCertificate(response);
    return response;
  }

  private void sendFinalHeartbeat() {
    try {
      send(/* stopping= */ true, new AtomicLong());
    } catch (IOException | RuntimeException e) {
      LOG.atInfo().addKeyValue("error", ErrorTrailer.reason(e)).log("final heartbeat failed");
    }
  }

  /// Stops the heartbeats and tells the leader, so that it directs no more work to this node.
  public void leave() {
    close();
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.getState() != Thread.State.NEW) {
      sendFinalHeartbeat();
    }
  }

  /// Stops the heartbeats without telling the leader, which notices when the lease expires.
  @Override
  public void close() {
    stopped.countDown();
  }
}
