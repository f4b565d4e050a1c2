package io.skerry.storage.transfer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Tracks storage nodes that stalled a fetch, so that they are tried last. The leader may consider
/// a node up although its link to this node has failed (ADR 0003). Thread-safe.
final class UnresponsiveSources {
  private static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier nanoClock;

  /// Keyed by node name, so bounded by the cluster's size.
  private final Map<String, Long> triedNanos = new HashMap<>();

  UnresponsiveSources(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Returns the sources with the unresponsive ones last. Once per retry interval, such a source
  /// keeps its position so that one caller probes it.
  synchronized <T> List<T> prioritize(List<T> sources, Function<T, String> name) {
    List<T> ordered = new ArrayList<>();
    List<T> avoided = new ArrayList<>();
    long now = nanoClock.getAsLong();
    for (T source : sources) {
      Long tried = triedNanos.get(name.apply(source));
      if (tried == null) {
        ordered.add(source);
      } else if (now - tried < RETRY_INTERVAL_NANOS) {
        avoided.add(source);
      } else {
        triedNanos.put(name.apply(source), now);
        ordered.add(source);
      }
    }
    ordered.addAll(avoided);
    return ordered;
  }

  synchronized void markUnresponsive(String source) {
    triedNanos.put(source, nanoClock.getAsLong());
  }

  synchronized void markResponsive(String source) {
    triedNanos.remove(source);
  }
}
