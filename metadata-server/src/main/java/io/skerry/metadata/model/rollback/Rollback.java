package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Job;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What witnesses have proved about rollbacks. Stored in the root group. Times are epoch
/// milliseconds.
///
/// @param detectedMillis when the latest rollback was first proved
/// @param acknowledgedMillis evidence up to this time no longer pauses garbage collection
/// @param evidence one sentence for each witness; empty once it is acknowledged
/// @param lost the revocations that have yet to be repeated
/// @param settled lost revocations that were repeated or acknowledged, and are not reported again
public record Rollback(
    long detectedMillis,
    long acknowledgedMillis,
    List<String> evidence,
    List<RevocationEntry> lost,
    List<RevocationEntry> settled)
    implements Row {
  public static final Rollback NONE = new Rollback(0, 0, List.of(), List.of(), List.of());

  /// The limit for `lost`. `settled` keeps twice as many.
  public static final int MAX_LOST = 256;

  public Rollback {
    evidence = List.copyOf(evidence);
    lost = List.copyOf(lost);
    settled = List.copyOf(settled);
  }

  public boolean pausesGarbageCollection() {
    return !evidence.isEmpty();
  }

  public boolean pauses(Job job) {
    return job == Job.GC && pausesGarbageCollection();
  }

  /// Returns a copy in which the matching lost revocations are settled.
  public Rollback settle(Predicate<RevocationEntry> done) {
    List<RevocationEntry> all =
        Stream.concat(settled.stream(), lost.stream().filter(done)).toList();
    return new Rollback(
        detectedMillis,
        acknowledgedMillis,
        evidence,
        lost.stream().filter(done.negate()).toList(),
        all.subList(Math.max(0, all.size() - 2 * MAX_LOST), all.size()));
  }

  public static RowKey<Rollback> singletonKey() {
    return new KeyBytes().key(Table.ROLLBACK);
  }

  @Override
  public RowKey<Rollback> key() {
    return singletonKey();
  }
}
