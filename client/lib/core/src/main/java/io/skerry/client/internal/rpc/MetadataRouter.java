package io.skerry.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.internal.rpc.RetryDecision.Next;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.time.OutageMonitor;
import io.skerry.client.internal.transport.CertificateRenewal;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListServersRequest;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.KnownServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;

/// Finds the leader for a scope (a namespace or a metadata group) and retries a request unchanged
/// until it gets a response or its deadline expires. Each attempt has its own timeout, so one
/// unresponsive server cannot consume the deadline. Thread-safe.
public final class MetadataRouter {
  /// A healthy leader responds in milliseconds; an election takes about a second.
  private static final long ATTEMPT_MILLIS = 3_000;

  private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);
  private static final int MAX_IMMEDIATE_REDIRECTS = 2;
  private static final String INTERRUPTED = "interrupted while waiting for a metadata server";
  private static final String QUORUM_ADVICE =
      "run skerry health to see whether a majority of them is running.";

  private final ChannelPool channels;
  private final ServerDiscovery servers;
  private final LeaderHints hints;
  private final Duration callTimeout;
  private final AtomicLong throttledAttempts = new AtomicLong();
  private final OutageMonitor outages;
  private final Optional<CertificateRenewal> renewal;
  private final Map<String, String> leaders = new ConcurrentHashMap<>();

  private volatile Function<FileRef, ByteString> handleSource = FileRef::getHandle;
  private volatile RouteGuard guard = RouteGuard.NONE;

  /// Time of the last leader response, by scope.
  private final Map<String, Long> lastResponseNanos = new ConcurrentHashMap<>();

  /// @param renewal present if the client certificate can be replaced
  public MetadataRouter(
      ChannelPool channels,
      List<String> servers,
      LeaderHints hints,
      Duration callTimeout,
      Optional<CertificateRenewal> renewal) {
    this(channels, servers, hints, callTimeout, renewal, Optional.empty());
  }

  /// @param outageLog present if calls retry indefinitely
  public MetadataRouter(
      ChannelPool channels,
      List<String> servers,
      LeaderHints hints,
      Duration callTimeout,
      Optional<CertificateRenewal> renewal,
      Optional<Consumer<String>> outageLog) {
    this.outages = new OutageMonitor(callTimeout, outageLog);
    this.renewal = renewal;
    this.channels = channels;
    this.servers = new ServerDiscovery(servers, hints);
    this.hints = hints;
    this.callTimeout = callTimeout;
  }

  public Duration callTimeout() {
    return callTimeout;
  }

  /// Returns a new deadline for one API call.
  public Deadline deadline() {
    return CallDeadline.deadline(outages.isHard() ? NO_TIMEOUT : callTimeout, System::nanoTime);
  }

  /// Returns a deadline that leaves at least the call timeout.
  public Deadline extend(Deadline deadline) {
    return deadline.timeRemaining(TimeUnit.NANOSECONDS) > callTimeout.toNanos()
        ? deadline
        : deadline();
  }

  /// Returns a number that grows while calls are waiting for a rate limit.
  public long throttledAttempts() {
    return throttledAttempts.get();
  }

  /// Returns a deadline for a call that only an interrupt may end.
  public static Deadline noDeadline() {
    return CallDeadline.deadline(NO_TIMEOUT, System::nanoTime);
  }

  public OutageMonitor outages() {
    return outages;
  }

  /// Acquires a lock that another call may hold while it waits for a server, so a timeout is
  /// reported as UNAVAILABLE.
  public void lockWithDeadline(Lock lock, Deadline deadline) throws CallFailedException {
    try {
      while (!lock.tryLock(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
        if (deadline.isExpired()) {
          throw new CallFailedException(
              ErrorCode.UNAVAILABLE,
              timeoutMessage(String.join(", ", servers.all())) + QUORUM_ADVICE,
              false);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallFailedException(ErrorCode.UNAVAILABLE, INTERRUPTED, false, e);
    }
  }

  private String timeoutMessage(String tried) {
    return "no metadata server responded within "
        + callTimeout.toSeconds()
        + " s (tried "
        + tried
        + "): ";
  }

  /// Sends an idempotent request with the client's own identity.
  public <Q, R> R query(String scope, MethodDescriptor<Q, R> method, Q request, Deadline deadline)
      throws CallFailedException {
    return call(new RoutedCall<>(scope, method, request, /* mutation= */ false, deadline));
  }

  /// Like [#query], but also if the scope has moved, and without telling the [RouteGuard].
  public <Q, R> R queryUnguarded(
      String scope, MethodDescriptor<Q, R> method, Q request, Deadline deadline)
      throws CallFailedException {
    var call = new RoutedCall<>(scope, method, request, /* mutation= */ false, deadline);
    return route(call, RouteGuard.NONE, /* sentBefore= */ false);
  }

  public void setGuard(RouteGuard value) {
    guard = value;
  }

  /// Sets the source of replacements for handles that were signed with a retired MAC secret.
  /// Applications keep such handles in inode paths.
  public void setHandleSource(Function<FileRef, ByteString> source) {
    handleSource = source;
  }

  public <Q, R> R call(RoutedCall<Q, R> call) throws CallFailedException {
    RoutedCall<Q, R> next = call;
    for (int attempt = 0; ; attempt++) {
      try {
        return route(next, guard, /* sentBefore= */ false);
      } catch (CallFailedException e) {
        if (e.code() != ErrorCode.HANDLE_RETIRED || attempt == 2) {
          throw e;
        }
        // The last attempt has no handles, which is sufficient for the file's owner.
        next = call.withHandles(attempt == 0 ? handleSource : file -> ByteString.EMPTY);
      }
    }
  }

  private <Q, R> R route(RoutedCall<Q, R> call, RouteGuard by, boolean sentBefore)
      throws CallFailedException {
    try (OutageMonitor.Wait wait = outages.begin(OutageMonitor.Servers.METADATA)) {
      return retry(call, wait, new GuardedCall(by, call), sentBefore);
    }
  }

  /// Continues a mutation whose outcome is unknown, with a new deadline.
  public <Q, R> R resend(RoutedCall<Q, R> call, Deadline deadline) throws CallFailedException {
    return route(call.withDeadline(deadline), guard, /* sentBefore= */ true);
  }

  private <Q, R> R retry(
      RoutedCall<Q, R> first, OutageMonitor.Wait wait, GuardedCall guarded, boolean sentBefore)
      throws CallFailedException {
    RoutedCall<Q, R> call = first;
    LeaderSearch search = new LeaderSearch(candidates(call.scope()));
    RetryPause pause = new RetryPause(wait, guarded);
    boolean mayHaveRun = sentBefore;
    int authFailures = 0;
    while (true) {
      guarded.beforeAttempt(mayHaveRun);
      String server = search.next();
      RetryDecision decision;
      boolean notDeduplicated;
      long startNanos = System.nanoTime();
      try {
        R reply = attempt(server, call, ATTEMPT_MILLIS << search.timeoutCount(server));
        onSuccess(call.scope(), server);
        wait.onResponse();
        return guarded.onResult(reply);
      } catch (StatusRuntimeException e) {
        decision = RetryDecision.of(e).explainingExpiry(channels.tls().chain().get(0));
        notDeduplicated = RetryDecision.isRejectedBeforeDeduplication(e);
        search.recordReason(server, RetryDecision.reason(e));
      }
      mayHaveRun |= decision.mayHaveRun();
      if (decision.code() == ErrorCode.UNAUTHENTICATED
          && authFailures++ == 0
          && tryRenewCertificate(call.deadline())) {
        continue;
      }
      servers.update(decision.servers());
      search.recordFailure(server, decision);
      if (decision.next() == Next.GIVE_UP) {
        lastResponseNanos.put(call.scope(), System.nanoTime());
        wait.onResponse();
        throw guarded.onError(rejection(decision, mayHaveRun, call.mutation() && notDeduplicated));
      }
      // Waiting for a rate limit is progress. A resend must end, because session renewals make it.
      if (decision.code() == ErrorCode.THROTTLED && !sentBefore) {
        throttledAttempts.incrementAndGet();
        call = guarded.extend(call, extend(call.deadline()));
        continue;
      }
      requireRetryable(guarded, search, decision, mayHaveRun);
      pause.afterFailure(server, decision, startNanos);
    }
  }

  /// Reports and delays the retries of one call. The first redirects are followed at once.
  private static final class RetryPause {
    private final OutageMonitor.Wait wait;
    private final GuardedCall guarded;
    private final Backoff backoff = new Backoff();
    private int redirects;

    RetryPause(OutageMonitor.Wait wait, GuardedCall guarded) {
      this.wait = wait;
      this.guarded = guarded;
    }

    void afterFailure(String server, RetryDecision decision, long startNanos) {
      String reason = decision.code().reasonOrText(decision.message());
      wait.onRetry(server + ": " + reason + guarded.refusalNote());
      if (decision.leader().isPresent() && redirects < MAX_IMMEDIATE_REDIRECTS) {
        redirects++;
      } else {
        redirects = 0;
        backoff.sleep(
            guarded.call().deadline(),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      }
    }
  }

  private void requireRetryable(
      GuardedCall guarded, LeaderSearch search, RetryDecision decision, boolean mayHaveRun)
      throws CallFailedException {
    RoutedCall<?, ?> call = guarded.call();
    if (decision.next() == Next.OTHER_SERVER_ONCE && search.allFailedPermanently()) {
      String message = decision.message() + " (tried " + search.triedServers() + ')';
      throw guarded.onError(new CallFailedException(decision.code(), message, mayHaveRun));
    }
    guarded.onRetry(mayHaveRun);
    if (call.deadline().isExpired() || Thread.currentThread().isInterrupted()) {
      throw timeoutFailure(guarded, search, mayHaveRun);
    }
  }

  /// Asks all servers for their state. Later calls go straight to the root group leader, if found.
  public QuorumReport probeQuorum(Duration timeout) throws CallFailedException {
    QuorumProbe probe = new QuorumProbe(channels, candidates(""));
    try {
      QuorumReport report =
          probe.run(timeout, CallDeadline.deadline(callTimeout, System::nanoTime));
      probe.rootLeader().ifPresent(leader -> recordLeader("", leader));
      return report;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallFailedException(ErrorCode.UNAVAILABLE, INTERRUPTED, false, e);
    }
  }

  private void onSuccess(String scope, String server) {
    recordLeader(scope, server);
    lastResponseNanos.put(scope, System.nanoTime());
    if (servers.tryClaimRefresh()) {
      refresh(server);
    }
  }

  /// Polls for new credentials now, and returns whether the poll completed.
  public boolean tryRenewCertificate(Deadline deadline) {
    return renewal.isPresent() && renewal.get().renewNow(deadline);
  }

  /// @param notDeduplicated whether the server rejected a mutation without checking for an earlier
  ///   attempt
  private static CallFailedException rejection(
      RetryDecision decision, boolean mayHaveRun, boolean notDeduplicated) {
    return mayHaveRun && notDeduplicated
        ? new CallFailedException(
            ErrorCode.OUTCOME_UNKNOWN,
            "an earlier attempt may have been applied, but the retry was rejected: "
                + decision.code().reasonOrText(decision.message()),
            true)
        : new CallFailedException(decision.code(), decision.message(), mayHaveRun);
  }

  /// Returns the last known leader of a scope.
  public Optional<String> leader(String scope) {
    return Optional.ofNullable(leaders.get(scope));
  }

  /// Returns the time of the last leader response for a scope.
  public Optional<Long> lastResponseNanos(String scope) {
    return Optional.ofNullable(lastResponseNanos.get(scope));
  }

  /// Returns the root group's scope if its leader has responded within `maxAge`, or else any scope
  /// whose leader has.
  Optional<String> lastRespondingScope(Duration maxAge) {
    return lastResponseNanos.entrySet().stream()
        .filter(it -> System.nanoTime() - it.getValue() < maxAge.toNanos())
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder());
  }

  /// Returns the addresses of the known metadata servers.
  public List<String> servers() {
    return servers.all();
  }

  /// Returns the addresses of the known metadata servers at a site.
  public List<String> serversAt(String site) {
    return servers.atSite(site);
  }

  /// Creates a delegation stream to a server, which might not be the leader.
  public ClientCall<DelegateRequest, DelegateReply> newDelegationCall(
      String server, CallOptions options) {
    return channels
        .metadata(server)
        .channel()
        .newCall(SessionServiceGrpc.getDelegateMethod(), options);
  }

  /// Updates the known metadata servers from a response.
  public void updateServers(ServerList list) {
    servers.update(list);
  }

  /// Contacts a random server in the background.
  void refreshFromAnyServer() {
    List<String> all = servers.all();
    refresh(all.get(ThreadLocalRandom.current().nextInt(all.size())));
  }

  /// Refreshes the server list in the background, so that even a read-only client survives the
  /// replacement of all its configured servers.
  private void refresh(String server) {
    try {
      ClientCalls.asyncUnaryCall(
          channels
              .metadata(server)
              .channel()
              .newCall(
                  ClusterServiceGrpc.getListServersMethod(),
                  CallOptions.DEFAULT.withDeadlineAfter(ATTEMPT_MILLIS, TimeUnit.MILLISECONDS)),
          ListServersRequest.getDefaultInstance(),
          servers);
    } catch (IllegalStateException e) {
      // The client is being closed.
    }
  }

  /// Sends one attempt to one server.
  ///
  /// @throws StatusRuntimeException on timeout or rejection
  public <Q, R> R attempt(String server, RoutedCall<Q, R> call, long maxMillis) {
    long remaining = Math.max(1, call.deadline().timeRemaining(TimeUnit.MILLISECONDS));
    return channels
        .metadata(server)
        .call(call.method(), call.request(), call.impersonation(), Math.min(remaining, maxMillis));
  }

  private CallFailedException timeoutFailure(
      GuardedCall guarded, LeaderSearch search, boolean mayHaveRun) {
    boolean interrupted = Thread.currentThread().isInterrupted();
    String message = interrupted ? INTERRUPTED : explainTimeout(search) + guarded.refusalNote();
    TimeoutException cause = new TimeoutException(message);
    if (interrupted) {
      cause.initCause(new InterruptedException());
    }
    if (!guarded.call().mutation() || !mayHaveRun) {
      return new CallFailedException(ErrorCode.UNAVAILABLE, message, mayHaveRun, cause);
    }
    String sentence = interrupted ? message + '.' : message;
    return new CallFailedException(
        ErrorCode.OUTCOME_UNKNOWN, sentence + " The change may still be applied.", true, cause);
  }

  private String explainTimeout(LeaderSearch search) {
    Optional<String> busy = search.busyReason();
    if (busy.isPresent()) {
      return "the metadata server stayed busy until the request timed out: " + busy.get() + '.';
    }
    return timeoutMessage(search.triedServers())
        + search
            .unreachableLeader()
            .map(leader ->
                leader
                    + " is the reported leader; check that it is reachable from this"
                    + " host, and run skerry health.")
            .orElse(QUORUM_ADVICE)
        + search.reasons()
        + search.retryReason().map(reason -> " Last server response: " + reason + '.').orElse("");
  }

  private void recordLeader(String scope, String server) {
    if (!server.equals(leaders.get(scope)) && !server.equals(leaders.put(scope, server))) {
      hints.saveLeader(scope, server);
    }
  }

  /// Orders servers by likelihood: the known leader, the persisted hint, leaders of other scopes,
  /// then the rest.
  private List<String> candidates(String scope) {
    String known = leaders.get(scope);
    if (known != null) {
      List<String> result = new ArrayList<>(servers.all());
      result.remove(known);
      result.add(0, known);
      return result;
    }
    Set<String> ordered = new LinkedHashSet<>();
    hints.leader(scope).filter(KnownServers::isWellFormed).ifPresent(ordered::add);
    ordered.addAll(leaders.values());
    ordered.addAll(servers.all());
    return new ArrayList<>(ordered);
  }
}
