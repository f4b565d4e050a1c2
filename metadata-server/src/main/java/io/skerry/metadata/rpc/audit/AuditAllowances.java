package io.skerry.metadata.rpc.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Recognizes the callers that produce records in bulk, with a token bucket for each. Not
/// thread-safe.
final class AuditAllowances {
  /// How much a caller may store at once, and again within each day.
  static final long DAILY_BYTES = 256 << 10;

  private static final long MICROS_PER_BYTE = TimeUnit.DAYS.toMicros(1) / DAILY_BYTES;
  private static final int MAX_CALLERS = 10_000;

  /// The time at which each caller's bucket is full again, least recently used first.
  private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  /// Returns whether the record is within the caller's allowance, and charges it if so.
  boolean admit(String caller, int bytes, long nowMicros) {
    long next = Math.max(nowMicros, fullAt.getOrDefault(caller, 0L)) + bytes * MICROS_PER_BYTE;
    if (next - nowMicros > DAILY_BYTES * MICROS_PER_BYTE) {
      return false;
    }
    fullAt.put(caller, next);
    if (fullAt.size() > MAX_CALLERS) {
      fullAt.remove(fullAt.keySet().iterator().next());
    }
    return true;
  }
}
