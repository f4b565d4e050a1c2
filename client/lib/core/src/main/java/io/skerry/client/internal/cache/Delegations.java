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
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenFilesRequest;
import io.skerry.proto.rpc.OpenResult;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import io.skerry.proto.rpc.SiblingDigests;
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
/// linearizable (P2, ADR 0012), unless the application allows bounded staleness. Thread-safe.
public final class Delegations implements AutoCloseable {
  /// Limits on concurrent and queued recalls. The server sends only a few at a time.
  private static final int RECALL_THREADS = 4;

  private static final int MAX_QUEUED_RECALLS = 10_000;

  private final long maxBytes;
  private final Duration staleness;
  private final FollowerReads followerReads;
  private final MetadataRouter router;
  private final Sessions sessions;
  private final LongAdder followerReadCount = new LongAdder();
  private final ScheduledExecutorService timer = Timers.newScheduler("skerry-delegations");
  private final ThreadPoolExecutor recallExecutor =
      Timers.newPool("skerry-recall", RECALL_THREADS, MAX_QUEUED_RECALLS);
  private final Map<String, Scope> scopes = new ConcurrentHashMap<>();
  private volatile Optional<CacheInvalidationListener> listener = Optional.empty();

  public Delegations(ClientConfig config, MetadataRouter router, Sessions sessions) {
    this.maxBytes = config.metadataCacheBytes();
    // With follower reads, split the staleness bound between follower lag and time in the cache.
    this.staleness = config.metadataStaleness().dividedBy(config.site().isEmpty() ? 1 : 2);
    boolean followers = config.followerReads() || !staleness.isZero();
    this.followerReads = new FollowerReads(followers ? config.site() : "", staleness, router);
    this.router = router;
    this.sessions = sessions;
  }

  /// The cache state of one namespace.
  private record Scope(
      String namespace,
      MetadataCache cache,
      DelegationStream stream,
      SiblingPrefetchBackoff siblingBackoff,
      SequentialLookupDetector lookupDetector) {}

  /// Returns the response from the cache, a nearby follower or the leader.
  @SuppressWarnings("unchecked") // the request type determines the response type
  public <Q extends Message, R extends Message> R query(
      String namespace, Principal principal, CacheableQuery<Q, R> kind, Q request)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(namespace, this::scope);
    Optional<String> server = nearbyFollower(namespace, principal);
    if (server.isEmpty()) {
      scope.stream().touch();
    }
    Optional<Message> cached =
        scope.cache().lookup(principal.key(request), dentryKey(kind, request));
    if (cached.isEmpty() && server.isPresent()) {
      cached = queryFollower(scope, server.get(), namespace, kind, request);
    }
    if (cached.isEmpty()) {
      cached = queryViaListing(scope, principal, kind, request);
    }
    R response = cached.isPresent() ? (R) cached.get() : query(scope, principal, kind, request);
    if (kind.absent().test(response)) {
      throw new CallFailedException(ErrorCode.NOT_FOUND, "", false);
    }
    return response;
  }

  /// Returns the follower to read from, if any. Impersonated requests always go to the leader.
  private Optional<String> nearbyFollower(String namespace, Principal principal) {
    return principal.impersonation().isPresent()
        ? Optional.empty()
        : followerReads.server(namespace);
  }

  /// Returns the requested file if a listing could satisfy the request. If latency is low, only
  /// path resolution qualifies, because applications that use the library can list for themselves.
  private static Optional<FileRef> listingCandidate(
      Scope scope, CacheableQuery<?, ?> kind, Message request) {
    return (kind.isLookup() || scope.stream().isHighLatency())
            && request instanceof StatRequest stat
            && stat.getRequiredPermissions() == 0
            && stat.getFile().getNamesCount() > 0
        ? Optional.of(stat.getFile())
        : Optional.empty();
  }

  /// Satisfies a stat by listing the parent, if lookups of its siblings are likely to follow.
  private Optional<Message> queryViaListing(
      Scope scope, Principal principal, CacheableQuery<?, ?> kind, Message request)
      throws CallFailedException {
    Optional<ListRequest> listing =
        listingCandidate(scope, kind, request)
            .flatMap(file ->
                scope
                    .lookupDetector()
                    .suggestListing(
                        principal,
                        file,
                        scope.stream().isHighLatency(),
                        SuspendAwareClock.nanos()));
    if (listing.isEmpty()) {
      return Optional.empty();
    }
    try {
      var unused = query(scope, principal, CacheableQuery.LIST, listing.get());
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.UNAVAILABLE) {
        throw e; // the call timeout has elapsed
      }
      // A stat does not need list permission; fall back to it and let it report any error.
    }
    return scope.cache().lookup(principal.key(request));
  }

  /// Queries the leader regardless of the cache, and caches the response if permitted.
  public <Q extends Message, R extends Message> R refresh(
      String namespace, Principal principal, CacheableQuery<Q, R> kind, Q request)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(namespace, this::scope);
    scope.stream().touch();
    return query(scope, principal, kind, request);
  }

  /// Like [#refresh] for several opens in one request.
  ///
  /// @return results for the leading requests, at least one
  public List<OpenResult> openAll(
      String namespace, Principal principal, List<OpenFileRequest> requests)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(namespace, this::scope);
    scope.stream().touch();
    CacheableQuery<OpenFileRequest, OpenFileReply> kind = CacheableQuery.OPEN;
    List<MetadataCache.PendingRequest> pending =
        requests.stream().map(it -> scope.cache().beginRequest(principal.key(it))).toList();
    try {
      OpenFilesRequest.Builder batch = OpenFilesRequest.newBuilder();
      for (int i = 0; i < requests.size(); i++) {
        batch.addFiles(kind.withLease().apply(requests.get(i), pending.get(i).lease()));
      }
      List<OpenResult> results =
          call(scope, principal, NamespaceServiceGrpc.getOpenFilesMethod(), batch.build())
              .getResultsList();
      if (results.isEmpty() || results.size() > requests.size()) {
        throw new CallFailedException(
            ErrorCode.INTERNAL, "the server returned the wrong number of results", true);
      }
      for (int i = 0; i < results.size(); i++) {
        if (results.get(i).hasFile()) {
          OpenFileReply reply = results.get(i).getFile();
          scope.cache().complete(pending.get(i), reply, kind.delegated().apply(reply), kind.ttl());
        }
      }
      return results;
    } finally {
      pending.forEach(scope.cache()::abandon);
    }
  }

  /// Returns whether a namespace's delegations come over a high-latency link.
  public boolean isHighLatency(String namespace, Principal principal) {
    Scope scope = scopes.get(namespace);
    return scope != null
        && scope.stream().isHighLatency()
        && nearbyFollower(namespace, principal).isEmpty();
  }

  /// Evicts a response that will not be needed again.
  public void evict(String namespace, Principal principal, Message request) {
    Optional.ofNullable(scopes.get(namespace))
        .ifPresent(it -> it.cache().evict(principal.key(request)));
  }

  private <Q extends Message, R extends Message> Optional<Message> queryFollower(
      Scope scope, String server, String namespace, CacheableQuery<Q, R> kind, Q request)
      throws CallFailedException {
    MetadataCache.PendingRequest pending = scope.cache().beginRequest(Principal.SELF.key(request));
    try {
      Optional<R> response = followerReads.query(server, namespace, kind, request);
      if (response.isPresent()) {
        followerReadCount.increment();
        scope.cache().complete(pending, response.get(), Optional.empty(), kind.ttl());
      }
      return response.map(Message.class::cast);
    } finally {
      scope.cache().abandon(pending);
    }
  }

  private <Q extends Message, R extends Message> R query(
      Scope scope, Principal principal, CacheableQuery<Q, R> kind, Q request)
      throws CallFailedException {
    MetadataCache.PendingRequest pending = scope.cache().beginRequest(principal.key(request));
    try {
      Q message =
          pending.lease() == 0
              ? request
              : withLease(scope, principal, kind, request, pending.lease());
      R response = call(scope, principal, kind.method(), message);
      Optional<DelegationInfo> delegated = kind.delegated().apply(response);
      if (response instanceof ListReply page) {
        scope.cache().putListedEntries(pending, page);
      }
      Optional<Message> dentryKey = dentryKey(kind, request);
      if (dentryKey.isPresent()
          && response instanceof StatReply stat
          && stat.hasDentryDelegation()) {
        scope
            .cache()
            .putAuxiliary(pending, dentryKey.get(), stat, stat.getDentryDelegation(), kind.ttl());
      }
      if (response instanceof StatReply stat && stat.hasSiblings()) {
        Message key = CacheKeys.siblingsKey(((StatRequest) request).getFile()).orElseThrow();
        SiblingDigests siblings = stat.getSiblings();
        scope.cache().putAuxiliary(pending, key, siblings, siblings.getDelegation(), kind.ttl());
      }
      scope.cache().complete(pending, response, delegated, kind.ttl());
      if (delegated.isPresent() && !kind.absent().test(response)) {
        listingCandidate(scope, kind, request)
            .ifPresent(file ->
                scope.lookupDetector().recordLookup(principal, file, SuspendAwareClock.nanos()));
      }
      return response;
    } finally {
      scope.cache().abandon(pending);
    }
  }

  private <Q, R> R call(Scope scope, Principal principal, MethodDescriptor<Q, R> method, Q message)
      throws CallFailedException {
    boolean found = false;
    try {
      R response =
          router.call(
              new RoutedCall<>(
                  scope.namespace(),
                  method,
                  message,
                  false,
                  router.deadline(),
                  principal.impersonation()));
      found = !(response instanceof StatReply stat && stat.getAbsent());
      return response;
    } finally {
      if (!found && message instanceof StatRequest stat && stat.getIncludeSiblings()) {
        scope
            .siblingBackoff()
            .recordFetch(
                principal.siblingsKey(stat.getFile()).orElseThrow(), SuspendAwareClock.nanos());
      }
    }
  }

  /// Adds the lease to a request. Lookups also request the sibling names, because a failed lookup
  /// is often followed by creating that file and others next to it.
  @SuppressWarnings("unchecked") // the rebuilt message has the same type
  private static <Q extends Message> Q withLease(
      Scope scope, Principal principal, CacheableQuery<Q, ?> kind, Q request, long lease) {
    Q message = kind.withLease().apply(request, lease);
    if (kind.isLookup()
        && message instanceof StatRequest stat
        && !scope.cache().hasSiblings(principal, stat.getFile())
        && principal
            .siblingsKey(stat.getFile())
            .filter(siblings -> scope.siblingBackoff().isDue(siblings, SuspendAwareClock.nanos()))
            .isPresent()) {
      return (Q) stat.toBuilder().setIncludeSiblings(true).build();
    }
    return message;
  }

  /// Returns the cache key of the dentry delegation, if the query is a lookup.
  private static Optional<Message> dentryKey(CacheableQuery<?, ?> kind, Message request) {
    return kind.isLookup() ? Optional.of(((StatRequest) request).getFile()) : Optional.empty();
  }

  /// Returns whether stale reads are disabled.
  public boolean isLinearizable() {
    return staleness.isZero();
  }

  /// Sets the listener to notify before cached metadata is changed.
  public void setInvalidationListener(CacheInvalidationListener value) {
    listener = Optional.of(value);
  }

  /// Returns the `System.nanoTime()` until which an external cache may serve a response; a past
  /// time if it may not.
  public long leasedUntilNanos(
      String namespace, Principal principal, Message request, Message response) {
    Scope scope = scopes.get(namespace);
    return scope == null
        ? System.nanoTime()
        : toNanoTime(scope.cache().leasedUntilNanos(principal.key(request), response));
  }

  /// Converts from [SuspendAwareClock] time. The clocks are read in this order so that a pause
  /// between them shortens the lease.
  private static long toNanoTime(long elapsedNanos) {
    return System.nanoTime() + elapsedNanos - SuspendAwareClock.nanos();
  }

  /// Returns a cached response that an external cache may serve, with its expiry in {@link
  /// System#nanoTime} units.
  public Optional<ClockCache.LeasedResponse> getLeased(
      String namespace, Principal principal, Message request) {
    Scope scope = scopes.get(namespace);
    if (scope == null) {
      return Optional.empty();
    }
    Optional<ClockCache.LeasedResponse> leased = scope.cache().getLeased(principal.key(request));
    if (leased.isPresent() && nearbyFollower(namespace, principal).isEmpty()) {
      scope.stream().touch();
    }
    return leased.map(it ->
        new ClockCache.LeasedResponse(
            it.response(), it.invalidationKeys(), toNanoTime(it.untilNanos())));
  }

  /// Invalidates the entries that a local mutation will affect, before it is sent. Returns empty if
  /// they cannot be predicted.
  public Optional<SelfInvalidation> beforeMutation(
      Principal principal, RemotePath path, MethodDescriptor<?, ?> method) {
    Scope scope = scopes.get(path.namespace());
    Optional<SelfInvalidation.Kind> kind = SelfInvalidation.kind(method);
    if (scope == null || kind.isEmpty()) {
      return Optional.empty();
    }
    SelfInvalidationInfo invalidation = scope.cache().selfInvalidate(principal, path, kind.get());
    if (listener.isPresent() && invalidation.getReleasedCount() > 0) {
      List<Long> keys = new ArrayList<>();
      invalidation.getReleasedList().forEach(grant -> keys.addAll(grant.getInvalidationKeysList()));
      listener.ifPresent(target -> target.invalidate(path.namespace(), keys));
    }
    return Optional.of(new SelfInvalidation(scope.cache(), invalidation));
  }

  /// Records that this client may have modified a namespace.
  public void afterMutation(String namespace) {
    Scope scope = scopes.get(namespace);
    if (scope != null) {
      scope.cache().afterMutation();
    }
  }

  private Scope scope(String namespace) {
    MetadataCache cache = new MetadataCache(maxBytes, staleness, SuspendAwareClock::nanos);
    RecallHandler recalls = new RecallHandler(namespace, cache, () -> listener, recallExecutor);
    return new Scope(
        namespace,
        cache,
        new DelegationStream(namespace, router, sessions, timer, recalls),
        new SiblingPrefetchBackoff(),
        new SequentialLookupDetector());
  }

  /// Discards a namespace's cache at once, and returns a task that gives up its delegations.
  public Runnable abandon(String namespace) {
    Optional<Scope> scope = Optional.ofNullable(scopes.remove(namespace));
    return () -> {
      listener.ifPresent(it -> it.invalidate(namespace, List.of()));
      scope.ifPresent(it -> it.stream().close());
    };
  }

  /// Returns the counters summed over all namespaces.
  public MetadataCacheStatistics statistics() {
    long hits = 0;
    long misses = 0;
    long recalls = 0;
    for (Scope scope : scopes.values()) {
      MetadataCache.Counts counts = scope.cache().counts();
      hits += counts.hits();
      misses += counts.misses();
      recalls += counts.recalls();
    }
    return new MetadataCacheStatistics(hits, misses, followerReadCount.sum(), recalls);
  }

  @Override
  public void close() {
    scopes.values().forEach(scope -> scope.stream().close());
    timer.shutdownNow();
    recallExecutor.shutdownNow();
  }
}
