package io.skerry.metadata.membership;

import io.skerry.proto.rpc.StoreReport;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Whether each server can use each external store, in the memory of the root group leader.
/// Thread-safe.
public final class StoreReports {
  private static final int MAX_STORES = 256;

  /// A server that has been silent for longer is omitted.
  private static final Duration TTL = Duration.ofSeconds(15);

  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  private record Report(long atNanos, List<StoreStatus> stores) {}

  /// Stores a bounded copy of an untrusted report.
  public void record(String principal, List<StoreReport> stores) {
    List<StoreStatus> copy = stores.stream().limit(MAX_STORES).map(StoreStatus::fromProto).toList();
    reports.put(principal, new Report(System.nanoTime(), copy));
  }

  /// Discards the report of a server that is stopping.
  public void remove(String principal) {
    reports.remove(principal);
  }

  /// Returns the latest reports by `ROLE/NAME`. A report omits the stores that its server has not
  /// checked yet.
  public SortedMap<String, List<StoreStatus>> byServer() {
    SortedMap<String, List<StoreStatus>> recent = new TreeMap<>();
    reports.forEach((principal, report) -> {
      if (System.nanoTime() - report.atNanos() < TTL.toNanos()) {
        recent.put(principal, report.stores());
      }
    });
    return recent;
  }

  void clear() {
    reports.clear();
  }
}
