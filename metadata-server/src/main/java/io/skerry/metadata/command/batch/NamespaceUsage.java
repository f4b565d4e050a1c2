package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.gc.QuotaScanStep;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.extent.Fragmentation;
import io.skerry.metadata.rules.extent.Holes;
import io.skerry.metadata.rules.quota.DirectoryUsage;
import io.skerry.metadata.rules.quota.TrashEviction;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Updates namespace usage and enforces quotas for every command. Usage is derived from extent
/// changes, so it is exact and commits in the same log entry. Also tracks fragmentation and holes.
final class NamespaceUsage {
  private NamespaceUsage() {}

  /// Executes a command and accounts for its changes. Rejects it if it increases usage beyond a
  /// quota.
  ///
  /// @param overlay receives the changes; the caller must discard it on rejection
  /// @param before the state before the command
  static Outcome apply(Command command, Overlay own, StateReader before) {
    Outcome outcome = command.apply(own);
    if (!(outcome instanceof Outcome.Done)) {
      return outcome;
    }
    Fragmentation pieces = new Fragmentation();
    count(own, before, pieces);
    Optional<Outcome> tooMany = pieces.mark(own, before);
    if (tooMany.isPresent()) {
      return tooMany.get();
    }
    try {
      DirectoryUsage.settle(own, before, !(command instanceof QuotaScanStep));
    } catch (RejectedException e) {
      return e.outcome();
    }
    for (Optional<Row> row : own.changed(Table.COUNTER).values()) {
      Optional<Outcome> refusal = row.flatMap(it -> exceeded(own, before, (Counter) it));
      if (refusal.isPresent()) {
        return refusal.get();
      }
    }
    return outcome;
  }

  @SuppressWarnings("unchecked") // keys of the extent table are RowKey<Extent>
  private static void count(Overlay own, StateReader before, Fragmentation pieces) {
    Map<Integer, Long> bytes = new TreeMap<>();
    Holes holes = new Holes();
    own.changed(Table.EXTENT)
        .forEach(
            (key, row) -> {
              Optional<Extent> now = row.map(Extent.class::cast);
              Optional<Extent> was = before.get((RowKey<Extent>) key);
              now.ifPresent(extent -> add(bytes, holes, extent, 1));
              was.ifPresent(extent -> add(bytes, holes, extent, -1));
              pieces.changed(was, now);
            });
    holes.settle(own, before);
    bytes.forEach(
        (namespace, delta) -> {
          if (delta != 0) {
            own.add(Counter.Kind.BYTES_LIVE, namespace, delta);
          }
        });
  }

  private static void add(Map<Integer, Long> bytes, Holes holes, Extent extent, int sign) {
    long delta = (long) sign * extent.length();
    bytes.merge(extent.namespace(), delta, Long::sum);
    holes.fill(extent, delta);
  }

  private static Optional<Outcome> exceeded(Overlay own, StateReader before, Counter counter) {
    boolean ofBytes = counter.kind() == Counter.Kind.BYTES_LIVE;
    if (!ofBytes && counter.kind() != Counter.Kind.INODES_LIVE) {
      return Optional.empty();
    }
    Optional<Namespace.Quota> quota = own.get(Namespace.key(counter.scope())).map(Namespace::quota);
    long limit = quota.map(q -> ofBytes ? q.bytes() : q.inodes()).orElse(0L);
    long was = before.get(counter.key()).map(Counter::last).orElse(0L);
    if (limit == 0 || counter.last() <= limit || counter.last() <= was) {
      return Optional.empty();
    }
    String what = ofBytes ? " bytes" : " files and directories";
    String trash =
        TrashEviction.isTrashEmpty(before, counter.scope())
            ? ""
            : ", including the trash; the oldest trash entries are being purged, try again";
    return Optional.of(
        Outcome.rejected(
            ErrorCode.QUOTA_EXCEEDED,
            "The namespace is limited to " + limit + what + " and uses " + was + trash));
  }

  /// Records how much quota a rejected command needed, so that trash eviction can free it.
  ///
  /// @param rejected the rejected command's changes
  /// @param overlay the changes that are committed instead
  static void wantRoom(Overlay refused, Overlay own) {
    if (DirectoryUsage.anyExceeded(refused, own)) {
      return; // evicting unrelated trash would not help a directory quota
    }
    for (Optional<Row> row : refused.changed(Table.COUNTER).values()) {
      Optional<Counter> counter = row.map(Counter.class::cast);
      if (counter.flatMap(it -> exceeded(refused, own, it)).isPresent()) {
        long had = own.get(counter.get().key()).map(Counter::last).orElse(0L);
        TrashEviction.want(own, counter.get(), counter.get().last() - had);
      }
    }
  }
}
