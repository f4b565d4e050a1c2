package io.skerry.storage.transfer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Storage nodes that have kept a fetch waiting in vain. The leader may well hear them while their
/// line to this one is broken, so they are asked last (ADR 0130).
final class UnresponsiveSources {
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier nanoClock;

  /// By name, so one for each node of the cluster at most.
  private final Map<String, Long> triedNanos = new HashMap<>();

  UnresponsiveSources(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// The same, those last that were silent. Now and then one caller tries such a one in its place.
  synchronized <T> List<T> last(List<T> sources, Function<T, String> name) {
    List<T> ordered = new ArrayList<>();
    List<T> avoided = new ArrayList<>();
    long now = nanoClock.getAsLong();
    for (T source : sources) {
      Long tried = triedNanos.get(name.apply(source));
      if (tried == null) {
        ordered.add(source);
      } else if (now - tried < AVOIDED_NANOS) {
        avoided.add(source);
      } else {
        triedNanos.put(name.apply(source), now);
        ordered.add(source);
      }
    }
    ordered.addAll(avoided);
    return ordered;
  }

  synchronized void silent(String source) {
    triedNanos.put(source, nanoClock.getAsLong());
  }

  synchronized void answered(String source) {
    triedNanos.remove(source);
  }
}
