package io.skerry.daemon.runtime;

import io.skerry.transport.limit.LimitListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports per-user limits as metrics, and logs each exceeded limit at most once a minute for each
/// user. Thread-safe.
public final class LimitReporter implements LimitListener {
  private static final Logger LOG = LoggerFactory.getLogger(LimitReporter.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Further users are logged together, under an empty name.
  private static final int MAX_SERIES = 1_000;

  private final ServerMetrics metrics;
  private final Map<Labels, Series> series = new ConcurrentHashMap<>();

  private final Map<String, AtomicLong> totals = new ConcurrentHashMap<>();

  private record Labels(String limit, String user) {}

  private record Series(AtomicLong count, AtomicLong nextLogNanos) {}

  public LimitReporter(ServerMetrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public void onCreated(String limit, long capacity, LongSupplier used) {
    ServerMetrics labeled = metrics.withLabel("limit", limit);
    labeled.gauge(
        "skerry_limit_capacity",
        "Total that users may hold of a limited resource; bytes for memory.",
        () -> (double) capacity);
    labeled.gauge(
        "skerry_limit_used",
        "Total that users hold of a limited resource; bytes for memory.",
        () -> (double) used.getAsLong());
    totals.computeIfAbsent(limit, this::register);
  }

  @Override
  public void onExceeded(String limit, String user) {
    totals.computeIfAbsent(limit, this::register).incrementAndGet();
    Labels named = new Labels(limit, user);
    Series events =
        series.computeIfAbsent(
            series.size() < MAX_SERIES || series.containsKey(named) ? named : new Labels(limit, ""),
            _ -> new Series(new AtomicLong(), new AtomicLong(System.nanoTime())));
    long count = events.count().incrementAndGet();
    long now = System.nanoTime();
    long due = events.nextLogNanos().get();
    if (now - due >= 0 && events.nextLogNanos().compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
      LOG.atWarn()
          .addKeyValue("limit", limit)
          .addKeyValue("user", user)
          .addKeyValue("total", count)
          .log("user exceeded a limit");
    }
  }

  /// The user is no label, because the status port has no authentication.
  private AtomicLong register(String limit) {
    AtomicLong count = new AtomicLong();
    metrics
        .withLabel("limit", limit)
        .counter(
            "skerry_limit_exceeded_total",
            "Refusals and evictions because a user reached a limit.",
            count::doubleValue);
    return count;
  }
}
