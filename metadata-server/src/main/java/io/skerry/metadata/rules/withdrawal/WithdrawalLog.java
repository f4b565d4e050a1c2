package io.skerry.metadata.rules.withdrawal;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalIndex;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reads and appends the root group's withdrawal log. No operation depends on the log's length.
public final class WithdrawalLog {
  /// The number of other credentials whose expiry each appended one checks. IDs are uniformly
  /// distributed, so every entry is checked eventually.
  private static final int MAX_SWEPT = 4;

  /// Covers clock skew, and the extension of a session at a mirror partner.
  private static final Duration KEPT_AFTER_EXPIRY = Duration.ofDays(30);

  private WithdrawalLog() {}

  /// Returns whether the cluster's format level allows the log.
  public static boolean isEnabled(StateReader state) {
    return state
        .get(ClusterIdentity.singletonKey())
        .filter(it -> it.formatLevel() >= FormatLevel.RELEASE_0_2)
        .isPresent();
  }

  public static WithdrawalPosition head(StateReader state) {
    return mark(state, WithdrawalMark.HEAD);
  }

  /// Returns the position of a [WithdrawalMark], or the start if it has no row.
  public static WithdrawalPosition mark(StateReader state, String name) {
    return state
        .get(WithdrawalMark.key(name))
        .map(WithdrawalMark::position)
        .orElse(WithdrawalPosition.START);
  }

  /// Returns whether this log once was at a position, so that its later entries continue from it.
  public static boolean hasPassed(StateReader state, WithdrawalPosition position) {
    return position.sequence()
        <= mark(state, WithdrawalMark.appended(position.timeline())).sequence();
  }

  /// Returns whether this log contains all that the log at a position did.
  public static boolean includes(StateReader state, WithdrawalPosition position) {
    return hasPassed(state, position)
        || position.sequence()
            <= mark(state, WithdrawalMark.merged(position.timeline())).sequence();
  }

  /// Records that nothing is missing from the log at a position.
  public static void markIncluded(Overlay state, WithdrawalPosition position) {
    if (!includes(state, position)) {
      state.put(new WithdrawalMark(WithdrawalMark.merged(position.timeline()), position));
    }
  }

  public static Optional<Withdrawal> latest(StateReader state, AccessFact.Subject subject) {
    return state
        .get(WithdrawalIndex.key(subject))
        .flatMap(it -> state.get(Withdrawal.key(it.sequence())));
  }

  /// Returns up to `limit` entries after a position that this log [has passed][#hasPassed].
  public static WithdrawalSegment read(StateReader state, WithdrawalPosition from, int limit) {
    List<Withdrawal> entries = state.scan(Withdrawal.after(from.sequence()), limit);
    WithdrawalPosition to = entries.size() < limit ? head(state) : entries.getLast().position();
    return new WithdrawalSegment(from, to, entries);
  }

  /// Appends a change that this cluster makes now.
  public static void record(Overlay state, AccessFact fact, long nowMillis) {
    append(state, fact, Math.max(nowMillis, nextStamp(state, fact)), /* imported= */ false);
    if (fact instanceof AccessFact.CredentialEnded) {
      dropExpired(state, fact.subject(), nowMillis);
    }
  }

  /// Appends a change that follows a mirror partner's, unless the partner's own entry has arrived.
  public static void recordImported(Overlay state, AccessFact fact) {
    if (latest(state, fact.subject())
        .filter(it -> it.fact().equals(fact) || fact instanceof AccessFact.CredentialEnded)
        .isEmpty()) {
      append(state, fact, nextStamp(state, fact), /* imported= */ true);
    }
  }

  /// Returns whether an entry of another log is later than what this one has about its subject.
  public static boolean isNew(StateReader state, Withdrawal entry) {
    return entry.stamp() >= nextStamp(state, entry.fact());
  }

  /// Appends an entry of another log if it [is new][#isNew], and returns whether it was.
  public static boolean merge(Overlay state, Withdrawal entry) {
    boolean isNew = isNew(state, entry);
    if (isNew) {
      append(state, entry.fact(), entry.stamp(), entry.imported());
    }
    return isNew;
  }

  private static long nextStamp(StateReader state, AccessFact fact) {
    return latest(state, fact.subject()).map(Withdrawal::stamp).orElse(0L) + 1;
  }

  private static void append(Overlay state, AccessFact fact, long stamp, boolean imported) {
    latest(state, fact.subject()).ifPresent(it -> state.delete(it.key()));
    long timeline = state.counter(Counter.Kind.TIMELINE, 0);
    var position = new WithdrawalPosition(timeline, head(state).sequence() + 1);
    state.put(new Withdrawal(position, stamp, imported, fact));
    state.put(new WithdrawalIndex(fact.subject(), position.sequence()));
    state.put(new WithdrawalMark(WithdrawalMark.HEAD, position));
    state.put(new WithdrawalMark(WithdrawalMark.appended(timeline), position));
  }

  private static void dropExpired(Overlay state, AccessFact.Subject appended, long nowMillis) {
    var next = WithdrawalIndex.of(appended.kind()).after(WithdrawalIndex.key(appended));
    for (WithdrawalIndex index : state.scan(next, MAX_SWEPT)) {
      Withdrawal entry = state.get(Withdrawal.key(index.sequence())).orElseThrow();
      if (entry.fact() instanceof AccessFact.CredentialEnded ended
          && ended.expiresAtMillis() < nowMillis - KEPT_AFTER_EXPIRY.toMillis()) {
        state.delete(entry.key());
        state.delete(index.key());
      }
    }
  }
}
