package io.skerry.fuse.protocol;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Request counters of a mount. Thread-safe.
public final class Statistics {
  /// Opcodes at or above this value share one counter.
  private static final int MAX_OPCODES = 4096;

  /// Virtual extended attribute that returns {@link #toString}. Readable on every node, but never
  /// listed.
  static final String ATTRIBUTE = "user.skerry.requests";

  private final Map<String, LongAdder> requests = new ConcurrentHashMap<>();
  private final LongAdder malformed = new LongAdder();
  private final LongAdder internal = new LongAdder();
  private final Map<String, AtomicLong> unsupported = new ConcurrentHashMap<>();

  void countRequest(int opcode) {
    requests.computeIfAbsent(name(opcode), name -> new LongAdder()).increment();
  }

  void countMalformed() {
    malformed.increment();
  }

  void countInternal() {
    internal.increment();
  }

  /// @return whether this is the first request with that opcode
  boolean countUnsupported(int opcode) {
    return unsupported.computeIfAbsent(name(opcode), name -> new AtomicLong()).incrementAndGet()
        == 1;
  }

  static String name(int opcode) {
    return Opcode.of(opcode)
        .map(Opcode::name)
        .orElse(opcode >= 0 && opcode < MAX_OPCODES ? "opcode " + opcode : "other opcodes");
  }

  /// Returns a one-line summary.
  @Override
  public String toString() {
    long sum = requests.values().stream().mapToLong(LongAdder::sum).sum();
    return sum
        + " requests "
        + new TreeMap<>(requests)
        + ", "
        + malformed
        + " malformed, "
        + internal
        + " internal errors, unsupported (ENOSYS): "
        + (unsupported.isEmpty() ? "none" : new TreeMap<>(unsupported));
  }
}
