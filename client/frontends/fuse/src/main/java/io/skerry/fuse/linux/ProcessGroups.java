package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/// Reads the caller's supplementary groups from `/proc`, since FUSE requests do not include them.
/// This costs more than most requests, so the result is cached briefly for threads without
/// `CAP_SETGID` (ADR 0007).
public final class ProcessGroups {
  /// Short, because groups can also change through setuid programs, and thread IDs are reused.
  private static final long CACHE_TTL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long CAP_SETGID = 1L << 6;

  /// Size of the direct-mapped cache, indexed by thread ID.
  private static final int CACHE_SLOTS = 1_024;

  private final AtomicReferenceArray<CacheEntry> cache = new AtomicReferenceArray<>(CACHE_SLOTS);
  private final Path proc;
  private final LongSupplier nanoClock;

  private record Caller(int thread, int uid, int gid) {}

  private record CacheEntry(Caller caller, long readNanos, List<Integer> groups) {}

  public ProcessGroups() {
    this(Path.of("/proc"), System::nanoTime);
  }

  ProcessGroups(Path proc, LongSupplier nanoClock) {
    this.proc = proc;
    this.nanoClock = nanoClock;
  }

  /// Returns the supplementary groups of a calling thread, or an empty list if the thread is not
  /// visible in `/proc`.
  public List<Integer> of(int thread, int uid, int gid) {
    if (thread <= 0) {
      return List.of();
    }
    Caller caller = new Caller(thread, uid, gid);
    long now = nanoClock.getAsLong();
    CacheEntry cached = cache.get(thread % CACHE_SLOTS);
    if (cached != null
        && cached.caller.equals(caller)
        && now - cached.readNanos < CACHE_TTL_NANOS) {
      return cached.groups;
    }
    try {
      String status =
          Files.readString(proc.resolve(thread + "/status"), StandardCharsets.ISO_8859_1);
      List<Integer> groups = groups(status);
      if (!canSetGroups(status)) {
        cache.set(thread % CACHE_SLOTS, new CacheEntry(caller, now, groups));
      }
      return groups;
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean canSetGroups(String status) {
    String permitted = field(status, "CapPrm");
    return permitted.isEmpty() || (Long.parseUnsignedLong(permitted, 16) & CAP_SETGID) != 0;
  }

  private static List<Integer> groups(String status) {
    return Arrays.stream(field(status, "Groups").split(" "))
        .filter(token -> !token.isEmpty())
        .map(Integer::parseUnsignedInt)
        .toList();
  }

  /// Extracts a field, treating only LF as a line terminator. The process controls its name, which
  /// appears earlier in the file, and the kernel escapes LF in it but not CR.
  static String field(String status, String name) {
    String label = '\n' + name + ':';
    int index = status.indexOf(label);
    return index < 0
        ? ""
        : status.substring(index + label.length(), status.indexOf('\n', index + 1)).strip();
  }
}
