package io.skerry.mirror.rounds;

import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkFailures;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.mirror.rounds.RecoveryPoints.Replication;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.SnapshotOriginal;
import io.skerry.proto.types.SnapshotSource;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Side;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/// Copies the manual and scheduled snapshots of a one-way link's source. A round first makes the
/// replica equal to each snapshot that was taken since the recovery point, so the copies share
/// their data as the originals do. One thread runs the rounds; any thread may call the other
/// methods.
public final class SnapshotCopier {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /// A copy whose original is gone is deleted at most this long after its lock has expired.
  private static final Duration FOLLOW_INTERVAL = Duration.ofMinutes(10);

  private static final int ATTEMPTS = 2;

  private final Link link;
  private final Stopwatch sincePoll = new Stopwatch();
  private final Stopwatch sinceFollow = new Stopwatch();

  /// The reasons why snapshots that still exist were left out, by their generation at the source.
  private final Map<Long, String> skipped = new ConcurrentSkipListMap<>();

  /// The source's snapshots as of the latest round.
  private volatile Optional<List<SnapshotOriginal>> followed = Optional.empty();

  private volatile boolean changed;

  SnapshotCopier(Link link) {
    this.link = link;
  }

  /// Looks for changes of the source's snapshots, which its change feed does not report.
  void poll() throws SkerryException {
    Optional<List<SnapshotOriginal>> known = followed;
    if (known.isPresent() && sincePoll.exceeds(POLL_INTERVAL)) {
      sincePoll.restart();
      Optional<Side> replica = link.rows().find(Role.REPLICA);
      if (replica.isPresent()) {
        changed = !originals(link.on(replica.get().other()).snapshots()).equals(known.get());
      }
    }
  }

  boolean hasChanges() {
    return changed;
  }

  /// Describes a snapshot that has no copy and will not get one.
  public Optional<String> problem() {
    return skipped.values().stream().findFirst();
  }

  /// Updates the replica's snapshots. One that cannot be copied does not delay the recovery point.
  ///
  /// @param all the source's snapshots
  /// @param point the name of the snapshot that the round will copy afterwards
  /// @param common the recovery point, if both sides have it
  void copy(
      Side from,
      List<SnapshotStatus> all,
      String point,
      Optional<String> common,
      Replication replication)
      throws IOException {
    LinkSide target = link.on(from.other());
    long first = common.map(it -> generation(all, it)).orElse(0L);
    long last = generation(all, point);
    List<SnapshotStatus> due =
        all.stream()
            .filter(it -> isCopied(it) && it.generation() > first && it.generation() < last)
            .sorted(Comparator.comparingLong(SnapshotStatus::generation))
            .toList();
    skipped.keySet().retainAll(all.stream().map(SnapshotStatus::generation).toList());
    List<SnapshotOriginal> originals = originals(all);
    changed = false;
    if (!followed.equals(Optional.of(originals)) || sinceFollow.exceeds(FOLLOW_INTERVAL)) {
      target.followSnapshots(originals);
      sinceFollow.restart();
    }
    // A snapshot that was taken after `point` must cause another round.
    followed = Optional.of(originals(all.stream().filter(it -> it.generation() < last).toList()));
    Optional<String> base = common;
    for (SnapshotStatus snapshot : due) {
      boolean sameName = copyOne(from, snapshot, base, replication);
      // Until there is a recovery point, the previous copy saves comparing the whole trees.
      base = common.or(() -> Optional.of(snapshot.name()).filter(_ -> sameName));
    }
  }

  /// Returns whether both sides now have the snapshot under the same name.
  private boolean copyOne(
      Side from, SnapshotStatus snapshot, Optional<String> base, Replication replication)
      throws IOException {
    LinkSide source = link.on(from);
    LinkSide target = link.on(from.other());
    SnapshotOriginal original = original(snapshot);
    if (find(target, original).isPresent()) {
      source.copySnapshot(original);
      return false;
    }
    String failure = "";
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        Rounds.requireNone(replication.run(snapshot.name(), base).problems());
        // The name may have passed to another snapshot during the copy.
        requireUnchanged(source, original);
        target.copySnapshot(original);
        source.copySnapshot(original);
        skipped.remove(snapshot.generation());
        return find(target, original).equals(Optional.of(snapshot.name()));
      } catch (OfflineException e) {
        throw e;
      } catch (IOException e) {
        failure = LinkFailures.describe(e);
      }
      if (find(source, original).isEmpty()) {
        break;
      }
    }
    if (source.snapshots().stream().anyMatch(it -> it.generation() == snapshot.generation())) {
      String message = "snapshot %s was not copied: %s".formatted(snapshot.name(), failure);
      skipped.put(snapshot.generation(), message);
      link.log().accept(message);
    }
    return false;
  }

  private static void requireUnchanged(LinkSide source, SnapshotOriginal original)
      throws IOException {
    if (find(source, original).isEmpty()) {
      throw new IOException("it was renamed during the copy");
    }
  }

  /// Returns the name that a snapshot or its copy has at a side.
  private static Optional<String> find(LinkSide side, SnapshotOriginal original)
      throws SkerryException {
    return side.snapshots().stream()
        .filter(it -> original.matches(it.name(), nanos(it.created())))
        .map(SnapshotStatus::name)
        .findFirst();
  }

  private static long generation(List<SnapshotStatus> all, String name) {
    return all.stream()
        .filter(it -> it.name().equals(name))
        .mapToLong(SnapshotStatus::generation)
        .findFirst()
        .orElse(0);
  }

  private static boolean isCopied(SnapshotStatus snapshot) {
    return snapshot
        .schedule()
        .filter(it -> it == SnapshotSource.MIRROR || it == SnapshotSource.SITE)
        .isEmpty();
  }

  private static List<SnapshotOriginal> originals(List<SnapshotStatus> all) {
    return all.stream().filter(SnapshotCopier::isCopied).map(SnapshotCopier::original).toList();
  }

  private static SnapshotOriginal original(SnapshotStatus snapshot) {
    return new SnapshotOriginal(
        snapshot.name(),
        nanos(snapshot.created()),
        snapshot.schedule().map(SnapshotSource::label).orElse(""),
        snapshot.lockedUntil().map(Instant::toEpochMilli).orElse(0L));
  }

  private static long nanos(Instant time) {
    return ChronoUnit.NANOS.between(Instant.EPOCH, time);
  }
}
