package io.skerry.fuse.protocol;

import io.skerry.transport.metrics.OperationStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Request counters of a mount. Thread-safe.
public final class Statistics {
  /// Opcodes at or above this value share one counter.
  private static final int MAX_OPCODES = 4096;

  private static final Map<Integer, String> ERRNO_NAMES =
      Stream.of(Errno.values()).collect(Collectors.toMap(Errno::number, Errno::name));

  /// Virtual extended attribute that returns {@link #toString}. Readable on every node, but never
  /// listed.
  static final String ATTRIBUTE = "user.skerry.requests";

  private final Map<String, OperationStatistics> requests = new ConcurrentHashMap<>();
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder bytesWritten = new LongAdder();
  private final LongAdder malformed = new LongAdder();
  private final LongAdder internal = new LongAdder();
  private final Map<String, AtomicLong> unsupported = new ConcurrentHashMap<>();

  /// Records a request that has just been handled.
  ///
  /// @param errno 0 on success
  /// @param startNanos the [System#nanoTime] at which handling began
  public void countRequest(int opcode, int errno, long startNanos) {
    OperationStatistics operation =
        requests.computeIfAbsent(name(opcode), _ -> new OperationStatistics());
    operation.latency().recordSince(startNanos);
    if (errno != 0) {
      operation.countError(ERRNO_NAMES.getOrDefault(errno, "other"));
    }
  }

  /// Counts the file data of a successful request.
  void countBytes(Operation operation, Reply reply) {
    if (operation instanceof Operation.Read) {
      bytesRead.add(reply.bodyBytes());
    } else if (operation instanceof Operation.Write write) {
      bytesWritten.add(write.data().byteSize());
    }
  }

  /// Returns the statistics of each opcode that has been requested, by its name.
  public Map<String, OperationStatistics> operations() {
    return Map.copyOf(requests);
  }

  public long bytesRead() {
    return bytesRead.sum();
  }

  public long bytesWritten() {
    return bytesWritten.sum();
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
    Map<String, Long> counts = new TreeMap<>();
    requests.forEach((name, operation) -> counts.put(name, operation.latency().count()));
    long sum = counts.values().stream().mapToLong(Long::longValue).sum();
    return sum
        + " requests "
        + counts
        + ", "
        + malformed
        + " malformed, "
        + internal
        + " internal errors, unsupported (ENOSYS): "
        + (unsupported.isEmpty() ? "none" : new TreeMap<>(unsupported));
  }
}
