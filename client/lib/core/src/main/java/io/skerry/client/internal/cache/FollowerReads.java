package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RetryDecision;
import io.skerry.client.internal.rpc.RetryDecision.Next;
import io.skerry.client.internal.rpc.RoutedCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Sends reads to a metadata follower at the client's site, if the application enables bounded
/// staleness or follower reads (ADR 0005). Reads are monotonic: no response is older than one that
/// the client has already seen.
final class FollowerReads {
  /// Timeout beyond which a follower read is no longer worthwhile.
  private static final long ATTEMPT_MILLIS = 1_000;

  /// How long a follower is avoided after a failure.
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// Clock rates are assumed to differ by less than one part in this many.
  private static final int CLOCK_DRIFT_DIVISOR = 1_000;

  private static final Watermark NONE = new Watermark("", Optional.empty());

  private final String site;
  private final int stalenessMillis;
  private final MetadataRouter router;
  private final Map<String, Long> avoidedUntilNanos = new ConcurrentHashMap<>();
  private final Map<String, Watermark> watermarks = new ConcurrentHashMap<>();

  /// Records that a follower has applied everything that the leader had returned to this client by
  /// `leaderNanos`. A follower's state never regresses.
  private record Watermark(String server, Optional<Long> leaderNanos) {}

  /// @param site the client's site; empty disables follower reads
  /// @param staleness maximum staleness; zero for linearizable reads
  FollowerReads(String site, Duration staleness, MetadataRouter router) {
    this.site = site;
    this.stalenessMillis = (int) staleness.toMillis();
    this.router = router;
  }

  /// Returns the follower to read from; empty if the leader is at this site or no local follower is
  /// available.
  Optional<String> server(String scope) {
    if (site.isEmpty()) {
      return Optional.empty();
    }
    List<String> local = router.serversAt(site);
    if (router.leader(scope).filter(local::contains).isPresent()) {
      return Optional.empty();
    }
    long now = System.nanoTime();
    return local.stream().filter(server -> isUsable(server, now)).findFirst();
  }

  private boolean isUsable(String server, long now) {
    Long until = avoidedUntilNanos.get(server);
    return until == null || until - now <= 0;
  }

  /// Reads from a follower. Returns empty if the caller must fall back to the leader.
  ///
  /// @throws CallFailedException if the follower returns a non-retryable error
  <Q extends Message, R extends Message> Optional<R> query(
      String server, String scope, CacheableQuery<Q, R> kind, Q request)
      throws CallFailedException {
    Watermark watermark = new Watermark(server, router.lastResponseNanos(scope));
    Q message = kind.withStaleness().apply(request, maxStalenessMillis(scope, watermark));
    try {
      R response =
          router.attempt(
              server,
              new RoutedCall<>(scope, kind.method(), message, false, router.deadline()),
              ATTEMPT_MILLIS);
      watermarks.put(scope, watermark);
      return Optional.of(response);
    } catch (StatusRuntimeException e) {
      RetryDecision decision = RetryDecision.of(e);
      if (decision.next() == Next.GIVE_UP) {
        throw new CallFailedException(decision.code(), decision.message(), decision.mayHaveRun());
      }
      avoidedUntilNanos.put(server, System.nanoTime() + AVOIDED_NANOS);
      return Optional.empty();
    }
  }

  /// Returns the staleness bound for a request. After a response from the leader or another
  /// follower, the bound is tightened to keep reads monotonic.
  private int maxStalenessMillis(String scope, Watermark watermark) {
    Watermark before = watermarks.getOrDefault(scope, NONE);
    if (watermark.equals(before) || (before.equals(NONE) && watermark.leaderNanos().isEmpty())) {
      return stalenessMillis;
    }
    if (!watermark.server().equals(before.server()) && !before.equals(NONE)) {
      return 0;
    }
    long age = System.nanoTime() - watermark.leaderNanos().orElseThrow();
    long safeAge = age - age / CLOCK_DRIFT_DIVISOR; // the server's clock may run slower
    return (int) Math.min(stalenessMillis, TimeUnit.NANOSECONDS.toMillis(safeAge));
  }
}
