package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.time.Timers;
import io.skerry.client.spi.CacheInvalidationListener;
import io.skerry.client.stats.MetadataCacheStatistics;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.Siblings;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.LongAdder;

/// Serves metadata reads from per-namespace caches. Server-granted delegations keep the reads
/// linearizable (P2, ADR 0032), unless the application allows bounded staleness. Thread-safe.
public final class Delegations implements AutoCloseable {
  /// Limits on concurrent and queued recalls. The server sends only a few at a time.
  private static final int RECALLS = 4;

  private static final int MAX_RECALLS = 10_000;

  private final long maxBytes;
  private final Duration staleness;
  private final FollowerReads near;
  private final MetadataRouter router;
  private final Sessions sessions;
  private final LongAdder nearby = new LongAdder();
  private final ScheduledExecutorService timer = Timers.daemon("skerry-delegations");
  private final ThreadPoolExecutor outside = Timers.daemons("skerry-recall", RECALLS, MAX_RECALLS);
  private final Map<String, Scope> scopes = new ConcurrentHashMap<>();
  private volatile Optional<CacheInvalidationListener> keeper = Optional.empty();

  public Delegations(ClientConfig config, MetadataRouter router, Sessions sessions) {
    this.maxBytes = config.metadataCacheBytes();
    // With follower reads, split the staleness bound between follower lag and time in the cache.
    this.staleness = config.metadataStaleness().dividedBy(config.site().isEmpty() ? 1 : 2);
    boolean followers = config.followerReads() || !staleness.isZero();
    this.near = new FollowerReads(followers ? config.site() : "", staleness, router);
    this.router = router;
    this.sessions = sessions;
  }

  /// The cache state of one namespace.
  private record Scope(
      String name,
      MetadataCache cache,
      DelegationStream line,
      SiblingPrefetchBackoff pace,
      SequentialLookupDetector runs) {}

  /// Returns the response from the cache, a nearby follower or the leader.
  @SuppressWarnings("unchecked") // the request type determines the response type
  public <Q extends Message, R extends Message> R ask(
      String name, Principal principal, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(name, this::scope);
    Optional<String> server = nearServer(name, principal);
    if (server.isEmpty()) {
      scope.line().wanted();
    }
    Optional<Message> known = scope.cache().find(principal.key(question), place(kind, question));
    if (known.isEmpty() && server.isPresent()) {
      known = askNear(scope, server.get(), name, kind, question);
    }
    if (known.isEmpty()) {
      known = askByListing(scope, principal, question);
    }
    R response = known.isPresent() ? (R) known.get() : ask(scope, principal, kind, question);
    if (kind.absent().test(response)) {
      throw new CallFailedException(ErrorCode.NOT_FOUND, ErrorCode.NOT_FOUND.text(), false);
    }
    return response;
  }

  /// Returns the follower to read from, if any. Impersonated requests always go to the leader.
  private Optional<String> nearServer(String name, Principal principal) {
    return principal.impersonation().isPresent() ? Optional.empty() : near.server(name);
  }

  /// Returns the requested file if the link has high latency and a listing could satisfy the
  /// request.
  private static Optional<FileRef> farName(Scope scope, Message question) {
    return scope.line().far()
            && question instanceof StatRequest stat
            && stat.getRights() == 0
            && stat.getFile().getNamesCount() > 0
        ? Optional.of(stat.getFile())
        : Optional.empty();
  }

  /// Satisfies a stat by listing the parent, if lookups of its siblings are likely to follow.
  private Optional<Message> askByListing(Scope scope, Principal principal, Message question)
      throws CallFailedException {
    Optional<ListRequest> listing =
        farName(scope, question)
            .flatMap(file -> scope.runs().instead(principal, file, SuspendAwareClock.nanos()));
    if (listing.isEmpty()) {
      return Optional.empty();
    }
    try {
      var unused = ask(scope, principal, CacheableQuery.LIST, listing.get());
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.UNAVAILABLE) {
        throw e; // the call timeout has elapsed
      }
      // A stat does not need list permission; fall back to it and let it report any error.
    }
    return scope.cache().find(principal.key(question));
  }

  /// Queries the leader regardless of the cache, and caches the response if permitted.
  public <Q extends Message, R extends Message> R askAnew(
      String name, Principal principal, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(name, this::scope);
    scope.line().wanted();
    return ask(scope, principal, kind, question);
  }

  /// Returns whether a namespace's delegations come over a high-latency link.
  public boolean far(String name, Principal principal) {
    Scope scope = scopes.get(name);
    return scope != null && scope.line().far() && nearServer(name, principal).isEmpty();
  }

  /// Evicts a response that will not be needed again.
  public void forget(String name, Principal principal, Message question) {
    Optional.ofNullable(scopes.get(name))
        .ifPresent(it -> it.cache().forget(principal.key(question)));
  }

  private <Q extends Message, R extends Message> Optional<Message> askNear(
      Scope scope, String server, String name, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    MetadataCache.Question asked = scope.cache().ask(Principal.OWN.key(question));
    try {
      Optional<R> response = near.ask(server, name, kind, question);
      if (response.isPresent()) {
        nearby.increment();
        scope.cache().answered(asked, response.get(), Optional.empty(), kind.life());
      }
      return response.map(Message.class::cast);
    } finally {
      scope.cache().failed(asked);
    }
  }

  private <Q extends Message, R extends Message> R ask(
      Scope scope, Principal principal, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    MetadataCache.Question asked = scope.cache().ask(principal.key(question));
    try {
      Q message =
          asked.lease() == 0 ? question : under(scope, principal, kind, question, asked.lease());
      R response = call(scope, principal, kind.method(), message);
      Optional<Delegated> delegated = kind.delegated().apply(response);
      if (response instanceof ListReply page) {
        scope.cache().listed(asked, page);
      }
      Optional<Message> place = place(kind, question);
      if (place.isPresent() && response instanceof StatReply found && found.hasPlace()) {
        scope.cache().placed(asked, place.get(), found, found.getPlace(), kind.life());
      }
      if (response instanceof StatReply found && found.hasSiblings()) {
        Message key = CacheKeys.siblings(((StatRequest) question).getFile()).orElseThrow();
        Siblings all = found.getSiblings();
        scope.cache().placed(asked, key, all, all.getDelegated(), kind.life());
      }
      scope.cache().answered(asked, response, delegated, kind.life());
      if (delegated.isPresent() && !kind.absent().test(response)) {
        farName(scope, question)
            .ifPresent(file -> scope.runs().found(principal, file, SuspendAwareClock.nanos()));
      }
      return response;
    } finally {
      scope.cache().failed(asked);
    }
  }

  private <Q, R> R call(Scope scope, Principal principal, MethodDescriptor<Q, R> method, Q message)
      throws CallFailedException {
    boolean found = false;
    try {
      R response =
          router.call(
              new RoutedCall<>(
                  scope.name(),
                  method,
                  message,
                  false,
                  router.deadline(),
                  principal.impersonation()));
      found = !(response instanceof StatReply stat && stat.getAbsent());
      return response;
    } finally {
      if (!found && message instanceof StatRequest stat && stat.getSiblings()) {
        scope
            .pace()
            .listed(principal.siblings(stat.getFile()).orElseThrow(), SuspendAwareClock.nanos());
      }
    }
  }

  /// Adds the lease to a request. Lookups also request the sibling names, because a failed lookup
  /// is often followed by creating that file and others next to it.
  @SuppressWarnings("unchecked") // the rebuilt message has the same type
  private static <Q extends Message> Q under(
      Scope scope, Principal principal, CacheableQuery<Q, ?> kind, Q question, long lease) {
    Q message = kind.under().apply(question, lease);
    if (kind.place()
        && message instanceof StatRequest stat
        && !scope.cache().knowsSiblings(principal, stat.getFile())
        && principal
            .siblings(stat.getFile())
            .filter(all -> scope.pace().due(all, SuspendAwareClock.nanos()))
            .isPresent()) {
      return (Q) stat.toBuilder().setSiblings(true).build();
    }
    return message;
  }

  /// Returns the cache key of the dentry delegation, if the query is a lookup.
  private static Optional<Message> place(CacheableQuery<?, ?> kind, Message question) {
    return kind.place() ? Optional.of(((StatRequest) question).getFile()) : Optional.empty();
  }

  /// Returns whether stale reads are disabled.
  public boolean linearizable() {
    return staleness.isZero();
  }

  /// Sets the listener to notify before cached metadata is changed.
  public void keeper(CacheInvalidationListener wanted) {
    keeper = Optional.of(wanted);
  }

  /// Returns the `System.nanoTime()` until which an external cache may serve a response; a past
  /// time if it may not.
  public long keptUntilNanos(String name, Principal principal, Message question, Message response) {
    Scope scope = scopes.get(name);
    return scope == null
        ? System.nanoTime()
        : byNanoTime(scope.cache().keptUntilNanos(principal.key(question), response));
  }

  /// Converts from [SuspendAwareClock] time. The clocks are read in this order so that a pause
  /// between them shortens the lease.
  private static long byNanoTime(long elapsedNanos) {
    return System.nanoTime() + elapsedNanos - SuspendAwareClock.nanos();
  }

  /// Returns a cached response that an external cache may serve, with its expiry in {@link
  /// System#nanoTime} units.
  public Optional<ClockCache.Lent> lend(String name, Principal principal, Message question) {
    Scope scope = scopes.get(name);
    if (scope == null) {
      return Optional.empty();
    }
    Optional<ClockCache.Lent> lent = scope.cache().lend(principal.key(question));
    if (lent.isPresent() && nearServer(name, principal).isEmpty()) {
      scope.line().wanted();
    }
    return lent.map(
        it -> new ClockCache.Lent(it.response(), it.marks(), byNanoTime(it.untilNanos())));
  }

  /// Invalidates the entries that a local mutation will affect, before it is sent. Returns empty if
  /// they cannot be predicted.
  public Optional<SelfInvalidation> changing(
      Principal principal, RemotePath path, MethodDescriptor<?, ?> method) {
    Scope scope = scopes.get(path.namespace());
    Optional<SelfInvalidation.Kind> kind = SelfInvalidation.kind(method);
    if (scope == null || kind.isEmpty()) {
      return Optional.empty();
    }
    Foreseen foreseen = scope.cache().foresee(principal, path, kind.get());
    if (keeper.isPresent() && foreseen.getReturnedCount() > 0) {
      List<Long> marks = new ArrayList<>();
      foreseen.getReturnedList().forEach(one -> marks.addAll(one.getInodesList()));
      keeper.ifPresent(other -> other.forget(path.namespace(), marks));
    }
    return Optional.of(new SelfInvalidation(scope.cache(), foreseen));
  }

  /// Records that this client may have modified a namespace.
  public void changed(String name) {
    Scope scope = scopes.get(name);
    if (scope != null) {
      scope.cache().changed();
    }
  }

  private Scope scope(String name) {
    MetadataCache cache = new MetadataCache(maxBytes, staleness, SuspendAwareClock::nanos);
    RecallHandler recalls = new RecallHandler(name, cache, () -> keeper, outside);
    return new Scope(
        name,
        cache,
        new DelegationStream(name, router, sessions, timer, recalls),
        new SiblingPrefetchBackoff(),
        new SequentialLookupDetector());
  }

  /// Returns the counters summed over all namespaces.
  public MetadataCacheStatistics counts() {
    long hits = 0;
    long misses = 0;
    long recalls = 0;
    for (Scope scope : scopes.values()) {
      MetadataCache.Counts counts = scope.cache().counts();
      hits += counts.hits();
      misses += counts.misses();
      recalls += counts.recalls();
    }
    return new MetadataCacheStatistics(hits, misses, nearby.sum(), recalls);
  }

  @Override
  public void close() {
    scopes.values().forEach(scope -> scope.line().close());
    timer.shutdownNow();
    outside.shutdownNow();
  }
}
