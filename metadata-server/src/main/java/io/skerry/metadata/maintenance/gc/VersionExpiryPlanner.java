package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.ProtectedHistory;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.VersionPolicy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Plans the bounded steps that enforce a namespace's version policy and history limit. Its
/// positions only save work, so a new leader starts again. Not thread-safe.
final class VersionExpiryPlanner {
  private static final int VERSIONS_PER_STEP = 256;
  private static final int SWEEP_PAGE = 4 * VersionPolicy.MAX_COUNT;

  private final int namespace;

  /// No version precedes this range. Starting there skips the tombstones of expired versions.
  private RowRange<RestorePointIndex> oldest;

  /// The part of the name index that has not been checked against `count`.
  private Optional<RowRange<RestorePointIndex>> unswept = Optional.empty();

  private int count = Integer.MAX_VALUE;
  private final List<VersionName> overfull = new ArrayList<>();

  /// The deletions that must be reclaimed before usage can justify an eviction.
  private Optional<List<DeletedRestorePoint>> awaited = Optional.empty();

  VersionExpiryPlanner(int namespace) {
    this.namespace = namespace;
    this.oldest = RestorePointIndex.versions(namespace);
  }

  /// Returns the next step, if one is due. Pass its outcome to [#completed].
  ///
  /// @param now empty while the clock is not trusted
  Optional<ExpireVersions> next(StateReader state, Optional<Instant> now) {
    Namespace settings = state.get(Namespace.key(namespace)).orElse(null);
    if (settings == null) {
      return Optional.empty(); // the namespace was deleted
    }
    VersionPolicy policy = settings.versions();
    List<Long> expired = List.of();
    if (state.counter(Counter.Kind.FILE_VERSIONS, namespace) > 0) {
      sweep(state, policy);
      expired = expired(state, settings, now);
    }
    boolean due =
        !expired.isEmpty()
            || !overfull.isEmpty()
            || !state.scan(DeletedDentry.of(namespace, DeletedDirectory.DISCARDED), 1).isEmpty();
    List<VersionName> names = overfull.stream().limit(VERSIONS_PER_STEP).toList();
    return due
        ? Optional.of(new ExpireVersions(namespace, policy, expired, names))
        : Optional.empty();
  }

  void completed(Outcome.Done outcome) {
    overfull.subList(0, outcome.ids().getFirst().intValue()).clear();
  }

  private List<Long> expired(StateReader state, Namespace settings, Optional<Instant> now) {
    List<FileVersion> page = RestorePointLookup.versions(state, oldest, VERSIONS_PER_STEP);
    if (page.isEmpty() && Namespaces.isDeleted(state, namespace)) {
      return RestorePointLookup.versions(
              state, RestorePointIndex.permanentVersions(namespace), VERSIONS_PER_STEP)
          .stream()
          .map(FileVersion::generation)
          .toList();
    }
    if (!page.isEmpty()) {
      oldest = oldest.after(RestorePointIndex.version(namespace, page.getFirst().generation() - 1));
    }
    List<FileVersion> due =
        page.stream().filter(it -> isExpired(it, settings.versions(), now)).toList();
    return (due.isEmpty() ? evicted(state, settings, unprotected(page, now)) : due)
        .stream().map(FileVersion::generation).toList();
  }

  private static boolean isExpired(
      FileVersion version, VersionPolicy policy, Optional<Instant> now) {
    Instant expiry = Instant.ofEpochSecond(policy.maxAgeSeconds(), version.createdNanos());
    return !policy.isEnabled()
        || (policy.maxAgeSeconds() > 0 && now.filter(expiry::isBefore).isPresent());
  }

  private static List<FileVersion> unprotected(List<FileVersion> page, Optional<Instant> now) {
    long limit =
        now.map(it -> ProtectedHistory.limit(EpochNanos.now(InstantSource.fixed(it))))
            .orElse(Long.MIN_VALUE);
    return page.stream().filter(it -> it.createdNanos() < limit).toList();
  }

  /// Selects as few of the oldest versions as could bring history below its limit.
  private List<FileVersion> evicted(StateReader state, Namespace settings, List<FileVersion> page) {
    long bytes = state.counter(Counter.Kind.HISTORY_BYTES, namespace);
    long rows = state.counter(Counter.Kind.HISTORY_ROWS, namespace);
    if (settings.history().isExceededBy(bytes, rows) && isReclaimPending(state)) {
      return List.of();
    }
    awaited = Optional.empty();
    int selected = 0;
    while (settings.history().isExceededBy(bytes, rows) && selected < page.size()) {
      long size = RestorePointLookup.inodeOf(state, page.get(selected++)).size();
      bytes -= Math.min(bytes, size);
      rows -= 2 + size / settings.policy().chunkBytes(); // the inode and its extents
    }
    return page.subList(0, selected);
  }

  private boolean isReclaimPending(StateReader state) {
    if (awaited.isEmpty()) {
      awaited = Optional.of(state.scan(DeletedRestorePoint.of(namespace), SWEEP_PAGE));
    }
    return awaited.get().stream().anyMatch(it -> state.get(it.key()).isPresent());
  }

  /// Looks for names with too many versions after the count has been lowered.
  private void sweep(StateReader state, VersionPolicy policy) {
    if (policy.count() < count) {
      unswept = Optional.of(RestorePointIndex.byAuthor(namespace));
    }
    count = policy.count();
    if (unswept.isEmpty() || count == 0 || !overfull.isEmpty()) {
      return;
    }
    List<RestorePointIndex> page = state.scan(unswept.get(), SWEEP_PAGE);
    // A name is queued once per author, because each trim is bounded.
    var runs = page.stream().map(it -> Map.entry(it.toVersionName(), it.toAuthor())).toList();
    IntStream.range(count, runs.size())
        .filter(i -> runs.get(i).equals(runs.get(i - count)))
        .mapToObj(runs::get)
        .distinct()
        .forEach(run -> overfull.add(run.getKey()));
    // Pages overlap, so that each run of more than `count` entries lies within one of them.
    unswept =
        unswept
            .filter(_ -> page.size() == SWEEP_PAGE)
            .map(range -> range.after(page.get(SWEEP_PAGE - count - 1).key()));
  }
}
