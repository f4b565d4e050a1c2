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

/// Answers from memory where the service allows it: never anything that somebody else has changed
/// since (P2, ADR 0032), unless the application asks for answers that may be a little old.
public final class Delegations implements AutoCloseable {
  /// Recalls that are dealt with at once, and that wait; the service asks for a few at a time.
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
    // An answer from near by may have half that age when it comes, and is kept for the other half.
    this.staleness = config.metadataStaleness().dividedBy(config.site().isEmpty() ? 1 : 2);
    boolean followers = config.followerReads() || !staleness.isZero();
    this.near = new FollowerReads(followers ? config.site() : "", staleness, router);
    this.router = router;
    this.sessions = sessions;
  }

  /// What is kept of one namespace.
  private record Scope(
      String name,
      MetadataCache cache,
      DelegationStream line,
      SiblingPrefetchBackoff pace,
      SequentialLookupDetector runs) {}

  /// The answer from memory, or from the service.
  @SuppressWarnings("unchecked") // an answer is kept under its question, whose type says its own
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

  /// For others the leader is asked.
  private Optional<String> nearServer(String name, Principal principal) {
    return principal.impersonation().isPresent() ? Optional.empty() : near.server(name);
  }

  /// The file of a question that a listing would answer, too, if the service is far away.
  private static Optional<FileRef> farName(Scope scope, Message question) {
    return scope.line().far()
            && question instanceof StatRequest stat
            && stat.getRights() == 0
            && stat.getFile().getNamesCount() > 0
        ? Optional.of(stat.getFile())
        : Optional.empty();
  }

  /// The answer out of a listing, if the names beside it will probably be asked for next.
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
        throw e; // the call's time is used up
      }
      // Who may not list may still look at a name; if not, that says why.
    }
    return scope.cache().find(principal.key(question));
  }

  /// The answer of the leader, whatever is in memory; it is kept if it may be.
  public <Q extends Message, R extends Message> R askAnew(
      String name, Principal principal, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    Scope scope = scopes.computeIfAbsent(name, this::scope);
    scope.line().wanted();
    return ask(scope, principal, kind, question);
  }

  /// Whether answers about a namespace are being delegated from far away.
  public boolean far(String name, Principal principal) {
    Scope scope = scopes.get(name);
    return scope != null && scope.line().far() && nearServer(name, principal).isEmpty();
  }

  /// An answer will not be needed again.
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

  /// Who goes through directories and misses a name will often make it, and others beside it.
  @SuppressWarnings("unchecked") // it is of the type that it was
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

  /// What the place of a directory is kept under, for who is content with that.
  private static Optional<Message> place(CacheableQuery<?, ?> kind, Message question) {
    return kind.place() ? Optional.of(((StatRequest) question).getFile()) : Optional.empty();
  }

  /// Whether no answer is older than its question.
  public boolean linearizable() {
    return staleness.isZero();
  }

  /// Asked to forget, from now on, before others change what this client has been told.
  public void keeper(CacheInvalidationListener wanted) {
    keeper = Optional.of(wanted);
  }

  /// Until when an answer may be given again by somebody else; a moment that has passed if it may
  /// not.
  public long keptUntilNanos(String name, Principal principal, Message question, Message response) {
    Scope scope = scopes.get(name);
    return scope == null
        ? System.nanoTime()
        : byNanoTime(scope.cache().keptUntilNanos(principal.key(question), response));
  }

  /// The clocks are read in this order, so that a pause between them makes it earlier.
  private static long byNanoTime(long elapsedNanos) {
    return System.nanoTime() + elapsedNanos - SuspendAwareClock.nanos();
  }

  /// The answer, if somebody else may give it again; its time is of {@link System#nanoTime}.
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

  /// Before this client asks for a change; empty if there is nothing to foresee.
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

  /// This client has changed something in a namespace, or may have.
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

  /// Answers from memory, answers from the service, those of them from near by, and requests to
  /// forget, over all namespaces.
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
