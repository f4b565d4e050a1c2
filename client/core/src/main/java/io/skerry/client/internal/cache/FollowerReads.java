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

/// Questions to a metadata server at the client's own site, for an application that allows answers
/// to be a little old, or asks for followers (ADR 0047). Rows that are asked for are never older
/// than what a server has told the client before.
final class FollowerReads {
  /// A server near by that does not answer so soon costs more than it spares.
  private static final long ATTEMPT_MILLIS = 1_000;

  /// After a failure others are asked for so long.
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// Two clocks differ by less than one part in so many.
  private static final int CLOCKS_APART = 1_000;

  private static final Known NOTHING = new Known("", Optional.empty());

  private final String site;
  private final int stalenessMillis;
  private final MetadataRouter router;
  private final Map<String, Long> avoidedUntilNanos = new ConcurrentHashMap<>();
  private final Map<String, Known> shown = new ConcurrentHashMap<>();

  /// A server whose rows have everything that a leader may have told the client until then. They
  /// never become older.
  private record Known(String server, Optional<Long> leaderNanos) {}

  /// @param site where the client stands; empty: nowhere, and nobody is near
  /// @param staleness how old answers may be; zero: they are as new as the leader's
  FollowerReads(String site, Duration staleness, MetadataRouter router) {
    this.site = site;
    this.stalenessMillis = (int) staleness.toMillis();
    this.router = router;
  }

  /// Whom to ask; empty: the leader, who stands here himself, or nobody does.
  Optional<String> server(String scope) {
    if (site.isEmpty()) {
      return Optional.empty();
    }
    List<String> near = router.serversAt(site);
    if (router.leader(scope).filter(near::contains).isPresent()) {
      return Optional.empty();
    }
    long now = System.nanoTime();
    return near.stream().filter(server -> usable(server, now)).findFirst();
  }

  private boolean usable(String server, long now) {
    Long until = avoidedUntilNanos.get(server);
    return until == null || until - now <= 0;
  }

  /// The answer; empty if the leader has to be asked after all.
  ///
  /// @throws CallFailedException if the answer is that it cannot be done
  <Q extends Message, R extends Message> Optional<R> ask(
      String server, String scope, CacheableQuery<Q, R> kind, Q question)
      throws CallFailedException {
    Known known = new Known(server, router.heardNanos(scope));
    Q message = kind.recent().apply(question, millis(scope, known));
    try {
      R response =
          router.attempt(
              server,
              new RoutedCall<>(scope, kind.method(), message, false, router.deadline()),
              ATTEMPT_MILLIS);
      shown.put(scope, known);
      return Optional.of(response);
    } catch (StatusRuntimeException e) {
      RetryDecision verdict = RetryDecision.of(e);
      if (verdict.next() == Next.GIVE_UP) {
        throw new CallFailedException(verdict.code(), verdict.message(), verdict.mayHaveRun());
      }
      avoidedUntilNanos.put(server, System.nanoTime() + AVOIDED_NANOS);
      return Optional.empty();
    }
  }

  /// How old the rows may be: a server that is asked for the first time after a leader or another
  /// server has answered must have what those may have told.
  private int millis(String scope, Known known) {
    Known before = shown.getOrDefault(scope, NOTHING);
    if (known.equals(before) || (before.equals(NOTHING) && known.leaderNanos().isEmpty())) {
      return stalenessMillis;
    }
    if (!known.server().equals(before.server()) && !before.equals(NOTHING)) {
      return 0;
    }
    long age = System.nanoTime() - known.leaderNanos().orElseThrow();
    long counted = age - age / CLOCKS_APART; // the server's clock may be the slower one
    return (int) Math.min(stalenessMillis, TimeUnit.NANOSECONDS.toMillis(counted));
  }
}
