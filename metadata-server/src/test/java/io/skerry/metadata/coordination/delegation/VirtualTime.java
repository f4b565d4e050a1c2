package io.skerry.metadata.coordination.delegation;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// A discrete-event scheduler whose clock jumps to the next event.
final class VirtualTime {
  private static final Comparator<Event> ORDER =
      Comparator.comparingLong(Event::atMicros).thenComparingLong(Event::sequence);

  private final PriorityQueue<Event> events = new PriorityQueue<>(ORDER);
  private final SplittableRandom random;
  private long nowMicros;
  private long lastSequence;

  private record Event(long atMicros, long sequence, Runnable action) {}

  VirtualTime(SplittableRandom random) {
    this.random = random;
  }

  /// Returns the time in nanoseconds. The value overflows after 10 seconds, to test wraparound.
  long nanos() {
    return Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(10) + nowMicros * 1_000;
  }

  long micros() {
    return nowMicros;
  }

  void afterMicros(long micros, Runnable action) {
    events.add(new Event(nowMicros + Math.max(0, micros), ++lastSequence, action));
  }

  /// Schedules an action after a random delay of at most `millis`, biased towards short delays.
  void within(long millis, Runnable action) {
    long maxMicros = millis * 1_000;
    afterMicros(random.nextLong(1 + maxMicros / (1 + random.nextInt(10))), action);
  }

  /// Runs all events that are due at or before `end`.
  void runUntilMicros(long end) {
    while (!events.isEmpty() && events.peek().atMicros() <= end) {
      Event next = events.remove();
      nowMicros = next.atMicros();
      next.action().run();
    }
    nowMicros = end;
  }
}
