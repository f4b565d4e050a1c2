package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Job;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What witnesses have proved about rollbacks, and what a rollback or a restore leaves for an
/// administrator to do. Stored in the root group. Times are epoch milliseconds.
///
/// @param detectedMillis when the latest rollback was first proved
/// @param acknowledgedMillis evidence up to this time no longer pauses garbage collection
/// @param evidence one sentence for each witness; empty once it is acknowledged
/// @param lost the changes that cannot be replayed and have yet to be repeated
/// @param settled lost changes that were repeated or acknowledged, and are not reported again
/// @param gaps why the accounts need a review; at most one for each timeline
@RecordBuilder
public record Rollback(
    long detectedMillis,
    long acknowledgedMillis,
    List<String> evidence,
    List<RevocationEntry> lost,
    List<RevocationEntry> settled,
    List<LogGap> gaps)
    implements Row, RollbackBuilder.With {
  public static final Rollback NONE =
      new Rollback(0, 0, List.of(), List.of(), List.of(), List.of());

  /// The limit for `lost`. `settled` keeps twice as many.
  public static final int MAX_LOST = 256;

  public Rollback {
    evidence = List.copyOf(evidence);
    lost = List.copyOf(lost);
    settled = List.copyOf(settled);
    gaps = List.copyOf(gaps);
  }

  public boolean pausesGarbageCollection() {
    return !evidence.isEmpty();
  }

  public boolean pauses(Job job) {
    return job == Job.GC && pausesGarbageCollection();
  }

  /// Returns whether only administrators have access until they have reviewed the accounts.
  public boolean needsReview() {
    return !gaps.isEmpty();
  }

  /// Returns whether a change is listed as lost, or has been.
  public boolean knows(RevocationEntry change) {
    return lost.contains(change) || settled.contains(change);
  }

  /// Returns a copy that lists a change as lost, unless it [is known][#knows].
  public Rollback withLost(RevocationEntry change) {
    List<RevocationEntry> more = Stream.concat(lost.stream(), Stream.of(change)).toList();
    return knows(change) || more.size() > MAX_LOST ? this : with().lost(more).build();
  }

  /// Returns a copy in which the matching lost changes are settled.
  public Rollback settle(Predicate<RevocationEntry> done) {
    List<RevocationEntry> all =
        Stream.concat(settled.stream(), lost.stream().filter(done)).toList();
    return with()
        .lost(lost.stream().filter(done.negate()).toList())
        .settled(all.subList(Math.max(0, all.size() - 2 * MAX_LOST), all.size()))
        .build();
  }

  /// Returns a copy with a gap, unless one in the same timeline extends at least as far.
  public Rollback withGap(LogGap gap) {
    Predicate<LogGap> same = it -> it.position().timeline() == gap.position().timeline();
    return gaps.stream()
            .anyMatch(same.and(it -> it.position().sequence() >= gap.position().sequence()))
        ? this
        : withGaps(Stream.concat(gaps.stream().filter(same.negate()), Stream.of(gap)).toList());
  }

  public static RowKey<Rollback> singletonKey() {
    return new KeyBytes().key(Table.ROLLBACK);
  }

  @Override
  public RowKey<Rollback> key() {
    return singletonKey();
  }
}
