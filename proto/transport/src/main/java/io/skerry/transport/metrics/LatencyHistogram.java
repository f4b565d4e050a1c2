package io.skerry.transport.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/// Counts durations in fixed buckets from 25 microseconds to 30 seconds. Recording takes no lock.
/// Thread-safe; a reader may see a duration in the count before it is in the sum.
public final class LatencyHistogram {
  private static final long[] BOUNDS_MICROS = {
    25,
    100,
    250,
    1_000,
    2_500,
    5_000,
    10_000,
    25_000,
    100_000,
    250_000,
    1_000_000,
    5_000_000,
    30_000_000
  };

  private final LongAdder[] buckets = new LongAdder[BOUNDS_MICROS.length + 1];
  private final LongAdder sumNanos = new LongAdder();

  public LatencyHistogram() {
    Arrays.setAll(buckets, bucket -> new LongAdder());
  }

  /// Returns the inclusive upper bound of each bucket. The last one is infinite.
  public static double[] boundsSeconds() {
    return DoubleStream.concat(
            LongStream.of(BOUNDS_MICROS).mapToDouble(micros -> micros / 1e6),
            DoubleStream.of(Double.POSITIVE_INFINITY))
        .toArray();
  }

  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS_MICROS.length && nanos > BOUNDS_MICROS[bucket] * 1_000) {
      bucket++;
    }
    buckets[bucket].increment();
    sumNanos.add(nanos);
  }

  /// Records the time since a reading of [System#nanoTime].
  public void recordSince(long startNanos) {
    record(System.nanoTime() - startNanos);
  }

  /// Returns the count of each bucket, which excludes the lower buckets.
  public long[] bucketCounts() {
    return Arrays.stream(buckets).mapToLong(LongAdder::sum).toArray();
  }

  public long count() {
    return LongStream.of(bucketCounts()).sum();
  }

  public long sumNanos() {
    return sumNanos.sum();
  }
}
