package io.skerry.client.internal.follow;

import io.grpc.Deadline;
import io.skerry.client.auth.DeviceLogin;
import io.skerry.client.auth.Login;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.location.KnownLocations;
import io.skerry.client.internal.location.KnownLocations.Tenure;
import io.skerry.client.internal.location.LocationFile;
import io.skerry.client.internal.location.Route;
import io.skerry.client.internal.rpc.RouteGuard;
import io.skerry.client.internal.rpc.RouteGuard.Refusal;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.time.OutageMonitor;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.LocateNamespacesReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.wire.PartnerMessages;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Keeps the [KnownLocations] current, and connects to the clusters that they name. It starts no
/// thread and sends no request unless a cluster announces mirrors. Thread-safe.
final class SiteTracker implements AutoCloseable {
  private static final long TICK_MILLIS = 250;
  private static final int MAX_THREADS = 8;

  /// How often the partners of a suspected or displaced primary are asked.
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(1);

  /// An idle client notices a handover after this time, and stops serving cached metadata.
  private static final Duration PING_INTERVAL = Duration.ofSeconds(4);

  /// How often a silent home is asked, and the partners of a primary that responds. Such a primary
  /// may not know that it was superseded.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  /// Most commands end before their first such check.
  private static final long FIRST_CHECK_MILLIS = 5_000;

  private final ClientConfig config;
  private final Optional<LocationFile> file;
  private final Map<String, Site> sites = new ConcurrentHashMap<>();
  private final Site home;
  private final ScheduledExecutorService timer = Timers.newScheduler("skerry-site-monitor");
  private final ExecutorService workers =
      Timers.newPool("skerry-sites", MAX_THREADS, Integer.MAX_VALUE);

  /// When writes stop waiting for a displaced namespace.
  private final Map<String, Deadline> freezes = new ConcurrentHashMap<>();

  private volatile KnownLocations known;
  private volatile boolean monitoring;
  private volatile boolean closed;

  SiteTracker(ClientConfig config) {
    this.config = config;
    this.file = config.locationFile().map(LocationFile::new);
    this.known =
        file.map(it -> it.read().withHome(config.cluster()))
            .orElseGet(() -> KnownLocations.none(config.cluster()));
    this.home = site(config.cluster());
  }

  void start(Function<RouteGuard, SiteConnection> connector) {
    home.setConnection(connector.apply(home));
  }

  KnownLocations known() {
    return known;
  }

  SiteConnection home() {
    return home.connection().orElseThrow();
  }

  List<SiteConnection> connections() {
    return sites.values().stream().flatMap(it -> it.connection().stream()).toList();
  }

  Site site(String cluster) {
    return sites.computeIfAbsent(cluster, id -> new Site(id, this));
  }

  static String movedText(KnownLocations known, String scope) {
    return "the mirror's primary has changed, and is now site "
        + known.name(known.tenure(scope).cluster());
  }

  /// The cluster that serves a scope.
  record Target(Tenure tenure, SiteConnection connection) {}

  /// Returns where to send a call. Logs in there if necessary, within the call timeout.
  Target resolve(String scope) throws SkerryException {
    Tenure tenure = known.tenure(scope);
    Optional<SiteConnection> connection = site(tenure.cluster()).connection();
    return connection.isPresent() ? new Target(tenure, connection.get()) : connect(scope);
  }

  private Target connect(String scope) throws SkerryException {
    Deadline deadline = home().router().deadline();
    Backoff backoff = new Backoff(SEARCH_INTERVAL.toMillis());
    try (OutageMonitor.Wait wait =
        home().router().outages().begin(OutageMonitor.Servers.METADATA)) {
      while (true) {
        Tenure tenure = known.tenure(scope);
        Site site = site(tenure.cluster());
        site.connect();
        Optional<SiteConnection> connection = site.connection();
        if (connection.isPresent()) {
          wait.onResponse();
          return new Target(tenure, connection.get());
        }
        askPartners(site, /* all= */ true);
        if (known.tenure(scope).equals(tenure)) {
          SkerryException failure = loginFailure(site, scope);
          if (site.isRefusing() || deadline.isExpired() || Thread.currentThread().isInterrupted()) {
            throw failure;
          }
          wait.onRetry(String.valueOf(failure.getMessage()));
          backoff.sleep(deadline);
        }
      }
    }
  }

  private SkerryException loginFailure(Site site, String scope) {
    return new SkerryException(
        site.isRefusing() ? ErrorCode.UNAUTHENTICATED : ErrorCode.UNAVAILABLE,
        "",
        "%s has moved to site %s: %s"
            .formatted(
                scope.isEmpty() ? "your account" : "/" + scope,
                known.name(site.cluster()),
                site.failure().map(SkerryException::reason).orElse("interrupted")));
  }

  void logIn(Site site) throws SkerryException {
    requireOpen();
    PartnerSite partner = known.sites().get(site.cluster());
    if (partner == null) {
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "its address is unknown");
    }
    Login login =
        config.login().isPresent()
            ? config.login().get().at(partner, Site.TIMEOUT)
            : DeviceLogin.login(home().channels().tls(), partner, Site.TIMEOUT);
    synchronized (this) {
      requireOpen();
      site.setConnection(home().connect(login, site));
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
  }

  void learn(Site site, LocateNamespacesReply reply) throws SkerryException {
    if (!reply.getSite().getCluster().equals(site.cluster())) {
      throw SkerryException.of(ErrorCode.WRONG_CLUSTER, known.name(site.cluster()));
    }
    update(it ->
        it.with(PartnerMessages.locations(reply), reply.getNamesList(), reply.getDigest())
            .withHomeSilent(it.homeSilent() && site != home));
    startMonitor();
  }

  private void update(UnaryOperator<KnownLocations> change) {
    KnownLocations before;
    KnownLocations after;
    synchronized (this) {
      before = known;
      KnownLocations changed = change.apply(before);
      if (changed.equals(before)) {
        return;
      }
      after = file.map(it -> changed.withLater(it.read().withHome(changed.home()))).orElse(changed);
      file.ifPresent(it -> it.write(after));
      known = after;
    }
    freezes.keySet().removeIf(it -> !isDisplaced(it));
    Set<String> left = new HashSet<>();
    for (String namespace : after.routes().keySet()) {
      Tenure old = before.tenure(namespace);
      if (!old.equals(after.tenure(namespace))) {
        site(old.cluster()).connection().map(it -> it.abandon(namespace)).ifPresent(this::tell);
        left.add(old.cluster());
      }
    }
    // Calls that wait for a lost cluster must not sit out their timeouts.
    left.stream()
        .map(this::site)
        .filter(Site::isSuspected)
        .forEach(site -> site.connection().ifPresent(it -> it.channels().reconnect()));
  }

  private void tell(Runnable task) {
    var unused = inBackground(task);
  }

  void onResponse(Site site, String scope) {
    if (site == home && known.homeSilent()) {
      update(it -> it.withHomeSilent(false));
    }
    if (isDisplaced(scope)) {
      // The successor may already have accepted writes that this response lacks.
      askPartners(site, /* all= */ false);
    }
    if (!known.routes().isEmpty()) {
      startMonitor();
    }
  }

  void onSilence(Site site) {
    if (site == home && !known.routes().isEmpty()) {
      update(it -> it.withHomeSilent(true));
    }
  }

  /// Returns the refusal of a partner that concerns a scope, preferably that of its primary.
  Optional<Refusal> refusal(String scope) {
    KnownLocations now = known;
    return sites.values().stream()
        .flatMap(it -> it.refusal().stream())
        .flatMap(it ->
            it.describe(now, scope).map(text -> new Refusal(text, it.isFinal(now, scope))).stream())
        .max(Comparator.comparing(Refusal::isFinal));
  }

  private boolean isDisplaced(String scope) {
    Route route = known.routes().get(scope);
    return route != null && route.standing() == Route.Standing.DISPLACED;
  }

  /// Returns the clusters that share a namespace with the one that serves it.
  private List<Site> partners(Site site) {
    return known.routes().values().stream()
        .filter(it -> it.cluster().equals(site.cluster()))
        .flatMap(it -> it.clusters().stream())
        .distinct()
        .filter(it -> !it.equals(site.cluster()))
        .map(this::site)
        .toList();
  }

  /// Asks a site's partners in parallel, and then those that they name. Returns when all have
  /// responded or failed, or the site serves no namespace any more.
  ///
  /// @param all false omits those whose last request failed
  void askPartners(Site site, boolean all) {
    Set<Site> asked = new HashSet<>();
    Map<Site, CompletableFuture<?>> pending = new HashMap<>();
    do {
      for (Site partner : partners(site)) {
        if ((all || partner.failure().isEmpty()) && asked.add(partner)) {
          pending.put(partner, partner.askInBackground(Duration.ZERO));
        }
      }
    } while (known.serves(site.cluster()) && awaitAny(pending.values()));
  }

  /// Removes the finished tasks. Returns false if there were none to wait for.
  private static boolean awaitAny(Collection<CompletableFuture<?>> tasks) {
    try {
      if (!tasks.isEmpty()) {
        CompletableFuture.anyOf(tasks.toArray(CompletableFuture<?>[]::new))
            .get(2 * Site.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
    return tasks.removeIf(CompletableFuture::isDone);
  }

  /// Waits through the freeze of a switchover, after a write was refused as read-only. All writes
  /// together wait for at most one call timeout.
  ///
  /// @return whether the write should be repeated
  boolean awaitWritable(String namespace, Tenure tenure) {
    Route route = known.routes().get(namespace);
    if (route == null || !route.hasPartners() || route.standing() == Route.Standing.REPLICA) {
      return false;
    }
    Site site = site(tenure.cluster());
    BooleanSupplier moved = () -> !known.tenure(namespace).equals(tenure);
    site.ask();
    if (!isDisplaced(namespace)) {
      return moved.getAsBoolean();
    }
    long limit = config.callTimeout().toNanos();
    Deadline deadline =
        freezes.computeIfAbsent(namespace, any -> Deadline.after(limit, TimeUnit.NANOSECONDS));
    Backoff backoff = new Backoff();
    askPartners(site, /* all= */ true);
    while (!moved.getAsBoolean() && isDisplaced(namespace)) {
      if (deadline.isExpired()
          || Thread.currentThread().isInterrupted()
          || refusal(namespace).filter(Refusal::isFinal).isPresent()
          || partners(site).stream().allMatch(it -> it.failure().isPresent())) {
        return false;
      }
      backoff.sleep(deadline);
      site.ask();
      askPartners(site, /* all= */ false);
    }
    return true;
  }

  void startMonitor() {
    if (monitoring || known.sites().size() < 2) {
      return;
    }
    synchronized (this) {
      if (!monitoring && !closed) {
        monitoring = true;
        var unused =
            timer.scheduleWithFixedDelay(this::monitor, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        var unusedCheck =
            timer.scheduleWithFixedDelay(
                this::check, FIRST_CHECK_MILLIS, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  private void check() {
    for (Route route : known.routes().values()) {
      if (route.standing() == Route.Standing.PRIMARY) {
        route.clusters().stream()
            .filter(it -> !it.equals(route.cluster()))
            .forEach(it -> poll(site(it), SEARCH_INTERVAL));
      }
    }
    if (known.homeSilent()) {
      poll(home, SEARCH_INTERVAL);
    }
  }

  private void monitor() {
    for (Route route : known.routes().values()) {
      Site site = site(route.cluster());
      if (!route.hasPartners() || site.connection().isEmpty()) {
        continue;
      }
      if (site.isSuspected() || route.standing() == Route.Standing.DISPLACED) {
        route.clusters().forEach(it -> poll(site(it), SEARCH_INTERVAL));
      } else if (!site.hasRespondedWithin(PING_INTERVAL)) {
        site.pingInBackground();
      }
    }
    for (Site site : sites.values()) {
      if (site.hasNews()) {
        poll(site, SEARCH_INTERVAL);
      }
    }
  }

  private static void poll(Site site, Duration interval) {
    var unused = site.askInBackground(interval);
  }

  CompletableFuture<?> inBackground(Runnable task) {
    try {
      return CompletableFuture.runAsync(task, workers);
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      return CompletableFuture.failedFuture(e); // closed, or no thread can be started
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      timer.shutdownNow();
      workers.shutdownNow();
    }
    connections().stream().filter(it -> !it.equals(home())).forEach(SiteConnection::close);
    home().close();
  }
}
