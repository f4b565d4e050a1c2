package io.skerry.daemon.config;

import com.sun.management.OperatingSystemMXBean;
import io.skerry.transport.net.HeapBudget;
import java.lang.management.ManagementFactory;

/// The part of a machine or container from which one server derives its default sizes.
///
/// The launcher derives the heap from the memory limit, and native memory follows the heap. A small
/// heap is therefore enough to confine a server that shares its host. Cores are not divided,
/// because the kernel shares them.
///
/// @param cores processors available to the process, after CPU quotas and affinity
/// @param heapBytes this server's share of the Java heap
/// @param nativeBytes memory outside the heap; RocksDB's caches and write buffers may take half,
///   and the rest is for network buffers, threads and the JVM
public record Machine(int cores, long heapBytes, long nativeBytes) {
  private static final long HEAP_PER_CORE = 60 << 20;

  /// Describes this process, including the limits of its control group.
  public static Machine current() {
    Runtime runtime = Runtime.getRuntime();
    long memory =
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    return of(runtime.availableProcessors(), memory, runtime.maxMemory(), HeapBudget.shares());
  }

  /// Describes one of `servers` that run in a process with the given memory limit and heap.
  public static Machine of(int cores, long memoryBytes, long heapBytes, int servers) {
    long nativeBytes = Math.clamp(memoryBytes - heapBytes, 0, heapBytes);
    return new Machine(cores, heapBytes / servers, nativeBytes / servers);
  }

  /// Returns the cores for which to create threads. Threads need buffers, so a small server on a
  /// large host stays small.
  public int usableCores() {
    return Math.clamp(heapBytes / HEAP_PER_CORE, 1, cores);
  }
}
