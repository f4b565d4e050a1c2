package io.skerry.client.internal.follow;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.location.KnownLocations;
import io.skerry.client.internal.location.PartnerRefusal;
import io.skerry.client.internal.location.Route;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.RouteGuard;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.ListServersRequest;
import io.skerry.proto.rpc.LocateNamespacesRequest;
import io.skerry.proto.rpc.PartnerServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// The client's contact with one cluster: its connection, whether it responds, and the requests
/// that ask it for the locations of its namespaces. Thread-safe.
final class Site implements RouteGuard {
  /// Limits a login or a request that only serves to find a primary.
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The partners of a cluster are asked for this long after a call to it has stalled.
  private static final Duration SUSPICION = Duration.ofSeconds(8);

  /// A stalled call does not make a cluster silent if another was answered within this time.
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(10);

  private static final String NOT_CARRIED =
      "no mirror link has carried its credential for this namespace; ask an administrator of that"
          + " site for a role and a new credential";

  private final String cluster;
  private final SiteTracker tracker;
  private final ReentrantLock contacting = new ReentrantLock();

  private volatile Optional<SiteConnection> connection = Optional.empty();
  private volatile Optional<SkerryException> failure = Optional.empty();
  private volatile Optional<PartnerRefusal> refusal = Optional.empty();
  private volatile long askedNanos = longAgo();
  private volatile long respondedNanos = longAgo();
  private volatile long stalledNanos = longAgo();
  private CompletableFuture<?> background = CompletableFuture.completedFuture(true);

  Site(String cluster, SiteTracker tracker) {
    this.cluster = cluster;
    this.tracker = tracker;
  }

  private static long longAgo() {
    return System.nanoTime() - TimeUnit.DAYS.toNanos(1);
  }

  private static boolean isWithin(Duration limit, long nanos) {
    return System.nanoTime() - nanos < limit.toNanos();
  }

  String cluster() {
    return cluster;
  }

  Optional<SiteConnection> connection() {
    return connection;
  }

  void setConnection(SiteConnection opened) {
    connection = Optional.of(opened);
  }

  /// Returns why the latest login or request for locations failed, if it did.
  Optional<SkerryException> failure() {
    return failure;
  }

  /// Returns whether the cluster was reached, and rejected the client.
  boolean isRefusing() {
    return failure.filter(it -> it.errorCode() != ErrorCode.UNAVAILABLE).isPresent();
  }

  /// Returns the namespaces of other clusters for which this one does not accept the client.
  Optional<PartnerRefusal> refusal() {
    return refusal;
  }

  boolean isSuspected() {
    return isWithin(SUSPICION, stalledNanos);
  }

  boolean hasRespondedWithin(Duration limit) {
    return isWithin(limit, respondedNanos);
  }

  /// Returns whether the cluster has announced locations that the client has not learned.
  boolean hasNews() {
    long learned = tracker.known().digests().getOrDefault(cluster, 0L);
    return connection.isPresent()
        && connection.get().channels().trust().locations().orElse(learned) != learned;
  }

  @Override
  public long tenure(String scope) {
    Route route = tracker.known().routes().get(scope);
    return route == null ? 0 : route.sinceMillis();
  }

  @Override
  public Optional<String> moved(String scope, long tenure) {
    KnownLocations known = tracker.known();
    KnownLocations.Tenure current = known.tenure(scope);
    // Roles and settings of a namespace are changed in the root group of its cluster.
    boolean served =
        current.cluster().equals(cluster)
            ? current.sinceMillis() == tenure
            : scope.isEmpty() && !cluster.equals(known.home()) && known.serves(cluster);
    return served ? Optional.empty() : Optional.of(SiteTracker.movedText(known, scope));
  }

  @Override
  public Optional<Refusal> refusal(String scope) {
    return tracker
        .refusal(scope)
        .map(it -> hasRespondedWithin(SILENCE) ? new Refusal(it.message(), false) : it);
  }

  @Override
  public void onResponse(String scope) {
    respondedNanos = System.nanoTime();
    if (failure.isEmpty() && hasNews()) {
      ask();
    }
    tracker.onResponse(this, scope);
  }

  @Override
  public void onUnauthenticated() {
    // Another cluster may have taken over the addresses of a lost one.
    stalledNanos = System.nanoTime();
    tracker.onSilence(this);
    tracker.askPartners(this, /* all= */ true);
  }

  @Override
  public void onStall() {
    stalledNanos = System.nanoTime();
    if (!hasRespondedWithin(SILENCE)) {
      tracker.onSilence(this);
    }
    tracker.startMonitor();
  }

  /// Logs in, unless the client already has.
  void connect() {
    contact(System.nanoTime(), it -> {});
  }

  /// Learns the locations that the cluster states now. Failures go to [#failure].
  void ask() {
    contact(
        System.nanoTime(),
        it -> {
          askedNanos = System.nanoTime();
          var request = LocateNamespacesRequest.getDefaultInstance();
          var reply = send(it, PartnerServiceGrpc.getLocateNamespacesMethod(), request);
          tracker.learn(this, reply);
          refusal = PartnerRefusal.ask(tracker.known(), cluster, NOT_CARRIED, reply.getNamesList());
        });
  }

  /// Obtains the cluster's announcement with the cheapest request.
  private void ping(SiteConnection connected) {
    try {
      var request = ListServersRequest.getDefaultInstance();
      var unused = send(connected, ClusterServiceGrpc.getListServersMethod(), request);
    } catch (SkerryException e) {
      onStall();
    }
  }

  private <Q, R> R send(SiteConnection connected, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      Deadline deadline = Deadline.after(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      R reply = connected.router().queryUnguarded("", method, request, deadline);
      respondedNanos = System.nanoTime();
      return reply;
    } catch (CallFailedException e) {
      if (e.isTimeout()) {
        stalledNanos = System.nanoTime();
      }
      throw e.withoutPath();
    }
  }

  private interface Request {
    void send(SiteConnection connected) throws SkerryException;
  }

  /// Callers that arrive during one request share the next.
  private void contact(long requestedNanos, Request request) {
    try {
      if (!contacting.tryLock(2 * TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    try {
      if (askedNanos - requestedNanos < 0) {
        if (connection.isEmpty()) {
          askedNanos = System.nanoTime();
          tracker.logIn(this);
        }
        request.send(connection.orElseThrow());
        failure = Optional.empty();
      }
    } catch (SkerryException e) {
      if (!Thread.currentThread().isInterrupted()) {
        failure = Optional.of(e);
        refusal =
            isRefusing()
                ? PartnerRefusal.ask(tracker.known(), cluster, e.reason(), List.of())
                : Optional.empty();
      }
    } finally {
      contacting.unlock();
    }
  }

  /// Starts [#ask] in the background, unless it is running or was started within `interval`.
  synchronized CompletableFuture<?> askInBackground(Duration interval) {
    boolean paused = isRefusing() && isWithin(RETRY_AFTER_REFUSAL, askedNanos);
    if (background.isDone() && !paused && !isWithin(interval, askedNanos)) {
      background = tracker.inBackground(this::ask);
    }
    return background;
  }

  synchronized void pingInBackground() {
    if (background.isDone()) {
      connection.ifPresent(it -> background = tracker.inBackground(() -> ping(it)));
    }
  }
}
