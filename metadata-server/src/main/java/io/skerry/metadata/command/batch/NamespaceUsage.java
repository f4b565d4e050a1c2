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

/// What namespaces hold, counted where every command passes, by the extents that it puts and
/// deletes. So the count is exact whatever a command does, and lies in the same entry. What files
/// fall into is noted on the way, and so are their holes.
final class NamespaceUsage {
  private NamespaceUsage() {}

  /// Applies a command, counts what it changed, and refuses it if a namespace would hold more than
  /// its quota allows and more than before.
  ///
  /// @param own where the command writes; the caller throws it away if the command is refused
  /// @param before the state below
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

  @SuppressWarnings("unchecked") // a key of the table of extents names extents only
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
            : ", some of them in its trash: the oldest go now, try again";
    return Optional.of(
        Outcome.rejected(
            ErrorCode.QUOTA_EXCEEDED,
            "The namespace may hold " + limit + what + " and has " + was + trash));
  }

  /// Notes how much room a command has missed in namespaces, so that their trash makes as much.
  ///
  /// @param refused where the command has written
  /// @param own what is committed instead
  static void wantRoom(Overlay refused, Overlay own) {
    if (DirectoryUsage.anyExceeded(refused, own)) {
      return; // no trash of others makes room there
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
