package io.skerry.daemon.config;

import com.sun.management.UnixOperatingSystemMXBean;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.net.HeapBudget;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/// Totals for all users of one server. Other servers and administrators do not count.
public record UserLimits(
    @Key(
            doc =
                "Connections of all users; one user may have three quarters. If unset, eight per"
                    + " MiB of heap, up to half of the file descriptor limit.",
            min = "4")
        Optional<Integer> connections,
    @Key(
            doc =
                "Memory for the streams, requests and unread responses of all users. If unset, a"
                    + " third of a metadata server's heap or half of a storage node's.",
            min = "32MiB")
        Optional<ByteSize> memory) {
  private static final long HEAP_BYTES_PER_CONNECTION = 128 << 10;
  private static final long MIN_MEMORY_BYTES = 32 << 20;

  /// Applies the defaults.
  ///
  /// @param requestBytes maximum size of one request
  public ServerConnections.Limits resolve(long defaultMemoryBytes, long requestBytes) {
    return new ServerConnections.Limits(
        connections.map(Integer::longValue).orElseGet(UserLimits::defaultConnections),
        memory.map(ByteSize::bytes).orElse(Math.max(MIN_MEMORY_BYTES, defaultMemoryBytes)),
        requestBytes);
  }

  private static long defaultConnections() {
    long byHeap = HeapBudget.bytes() / HEAP_BYTES_PER_CONNECTION;
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? Math.min(byHeap, unix.getMaxFileDescriptorCount() / 2 / HeapBudget.shares())
        : byHeap;
  }
}
