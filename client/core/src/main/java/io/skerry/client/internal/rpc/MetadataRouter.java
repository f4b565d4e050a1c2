package io.skerry.client.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.internal.rpc.RetryDecision.Next;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.transport.CertificateRenewal;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.ListServersRequest;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.KnownServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/// Finds the leader of a scope and repeats a call, unchanged, until it is answered or its deadline
/// is over. A silent server costs one attempt's time, not the whole deadline.
public final class MetadataRouter {
  /// An answer from a healthy leader takes milliseconds; an election about a second.
  private static final long ATTEMPT_MILLIS = 3_000;

  private static final int REDIRECTS_WITHOUT_PAUSE = 2;
  private static final String INTERRUPTED = "interrupted while waiting for a metadata server";
  private static final String MAJORITY = "is a majority of them running?";

  private final ChannelPool channels;
  private final ServerDiscovery servers;
  private final StandbyConnections standby;
  private final LeaderHints hints;
  private final Duration callTimeout;
  private final Optional<CertificateRenewal> renewal;
  private final Map<String, String> leaders = new ConcurrentHashMap<>();

  /// When a leader has answered last.
  private final Map<String, Long> heardNanos = new ConcurrentHashMap<>();

  /// @param renewal of the certificate, if that is ever replaced
  public MetadataRouter(
      ChannelPool channels,
      List<String> servers,
      LeaderHints hints,
      Duration callTimeout,
      Optional<CertificateRenewal> renewal) {
    this.renewal = renewal;
    this.channels = channels;
    this.servers = new ServerDiscovery(servers, hints);
    this.standby = new StandbyConnections(channels, this.servers);
    this.hints = hints;
    this.callTimeout = callTimeout;
  }

  public Duration callTimeout() {
    return callTimeout;
  }

  /// A deadline for one call of the user.
  public Deadline deadline() {
    return CallDeadline.deadline(callTimeout, System::nanoTime);
  }

  /// Takes a lock that another call holds while it asks the servers for what both need.
  public void awaitTurn(Lock turn, Deadline deadline) throws CallFailedException {
    try {
      while (!turn.tryLock(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
        if (deadline.isExpired()) {
          throw new CallFailedException(
              ErrorCode.UNAVAILABLE,
              unanswered(String.join(", ", servers.all())) + MAJORITY,
              false);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallFailedException(ErrorCode.UNAVAILABLE, INTERRUPTED, false, e);
    }
  }

  private String unanswered(String asked) {
    return "no metadata server answered within "
        + callTimeout.toSeconds()
        + " s (asked "
        + asked
        + "): ";
  }

  public <Q, R> R call(RoutedCall<Q, R> call) throws CallFailedException {
    LeaderSearch search = new LeaderSearch(candidates(call.scope()));
    Backoff pause = new Backoff();
    boolean mayHaveRun = false;
    int refusals = 0;
    int redirects = 0;
    while (true) {
      String server = search.next();
      RetryDecision verdict;
      boolean unexamined;
      long begun = System.nanoTime();
      try {
        R reply = attempt(server, call, ATTEMPT_MILLIS << search.silences(server));
        answered(call.scope(), server);
        return reply;
      } catch (StatusRuntimeException e) {
        verdict = RetryDecision.of(e);
        unexamined = RetryDecision.unexamined(e);
        search.noticed(server, RetryDecision.reason(e));
      }
      mayHaveRun |= verdict.mayHaveRun();
      if (verdict.code() == ErrorCode.UNAUTHENTICATED && refusals++ == 0 && renewed(call)) {
        continue;
      }
      servers.learn(verdict.servers());
      search.failed(server, verdict);
      if (verdict.next() == Next.GIVE_UP) {
        heardNanos.put(call.scope(), System.nanoTime());
        throw refusal(verdict, mayHaveRun, call.mutation() && unexamined);
      }
      if (verdict.next() == Next.OTHER_SERVER_ONCE && search.allHopeless()) {
        throw new CallFailedException(
            verdict.code(), verdict.message() + " (asked " + search.asked() + ')', mayHaveRun);
      }
      if (call.deadline().isExpired() || Thread.currentThread().isInterrupted()) {
        throw over(call, search, mayHaveRun);
      }
      if (verdict.leader().isPresent() && redirects < REDIRECTS_WITHOUT_PAUSE) {
        redirects++;
      } else {
        redirects = 0;
        pause.take(call.deadline(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
      }
    }
  }

  private void answered(String scope, String server) {
    remember(scope, server);
    heardNanos.put(scope, System.nanoTime());
    if (servers.stale()) {
      refresh(server);
    }
    standby.answered();
  }

  private boolean renewed(RoutedCall<?, ?> call) {
    return renewal.isPresent() && renewal.get().hurry(call.deadline());
  }

  /// @param unexamined whether it is of a change whose earlier attempts the server has not looked
  ///   for
  private static CallFailedException refusal(
      RetryDecision verdict, boolean mayHaveRun, boolean unexamined) {
    return mayHaveRun && unexamined
        ? new CallFailedException(
            ErrorCode.OUTCOME_UNKNOWN,
            "An earlier attempt may have been made; a later one was refused: " + verdict.message(),
            true)
        : new CallFailedException(verdict.code(), verdict.message(), mayHaveRun);
  }

  /// The server that has answered last for a scope.
  public Optional<String> leader(String scope) {
    return Optional.ofNullable(leaders.get(scope));
  }

  /// When a leader has told something about a scope last.
  public Optional<Long> heardNanos(String scope) {
    return Optional.ofNullable(heardNanos.get(scope));
  }

  /// Addresses of the metadata servers at a site, as far as that is known.
  public List<String> serversAt(String site) {
    return servers.at(site);
  }

  /// A stream to one server, which may not be the leader.
  public ClientCall<DelegateRequest, DelegateReply> delegate(String server, CallOptions options) {
    return channels
        .metadata(server)
        .channel()
        .newCall(SessionServiceGrpc.getDelegateMethod(), options);
  }

  /// The cluster's metadata servers, as one of them has told.
  public void learn(ServerList told) {
    servers.learn(told);
  }

  /// Asks a server that answers, in the background, which servers there are now; so that a client
  /// that only reads finds them when all of those it began with are gone.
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

  /// Asks one server, once.
  ///
  /// @throws StatusRuntimeException if it does not answer so soon, or refuses
  public <Q, R> R attempt(String server, RoutedCall<Q, R> call, long maxMillis) {
    long remaining = Math.max(1, call.deadline().timeRemaining(TimeUnit.MILLISECONDS));
    return channels
        .metadata(server)
        .call(call.method(), call.request(), call.impersonation(), Math.min(remaining, maxMillis));
  }

  private CallFailedException over(RoutedCall<?, ?> call, LeaderSearch search, boolean mayHaveRun) {
    boolean interrupted = Thread.currentThread().isInterrupted();
    String words =
        interrupted
            ? INTERRUPTED
            : unanswered(search.asked())
                + search
                    .silentLeader()
                    .map(leader -> leader + " is said to lead; can it be reached from here?")
                    .orElse(MAJORITY)
                + search.reasons()
                + search.postponed().map(reason -> " One had said: " + reason + '.').orElse("");
    boolean open = call.mutation() && mayHaveRun;
    return open
        ? new CallFailedException(
            ErrorCode.OUTCOME_UNKNOWN, words + " The change may still be made.", true)
        : new CallFailedException(ErrorCode.UNAVAILABLE, words, mayHaveRun);
  }

  private void remember(String scope, String server) {
    if (!server.equals(leaders.get(scope)) && !server.equals(leaders.put(scope, server))) {
      hints.remember(scope, server);
    }
  }

  /// The likely leader first: as known here, as hinted, then whoever leads something else.
  private List<String> candidates(String scope) {
    String known = leaders.get(scope);
    if (known != null) {
      List<String> row = new ArrayList<>(servers.all());
      row.remove(known);
      row.add(0, known);
      return row;
    }
    Set<String> ordered = new LinkedHashSet<>();
    hints.leader(scope).filter(KnownServers::wellFormed).ifPresent(ordered::add);
    ordered.addAll(leaders.values());
    ordered.addAll(servers.all());
    return new ArrayList<>(ordered);
  }
}
