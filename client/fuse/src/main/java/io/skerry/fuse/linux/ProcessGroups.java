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

/// The supplementary groups of processes, which requests do not carry. Reading them takes longer
/// than most requests do, so those of a thread that has no right to change them are kept for a
/// moment (ADR 0031).
public final class ProcessGroups {
  /// Threads get other groups by set-id programs, too, and their numbers are used again.
  private static final long KEPT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long CAP_SETGID = 1L << 6;

  /// Threads share so many places.
  private static final int PLACES = 1_024;

  private final AtomicReferenceArray<Kept> kept = new AtomicReferenceArray<>(PLACES);
  private final Path proc;
  private final LongSupplier nanoClock;

  private record Caller(int thread, int uid, int gid) {}

  private record Kept(Caller caller, long readNanos, List<Integer> groups) {}

  public ProcessGroups() {
    this(Path.of("/proc"), System::nanoTime);
  }

  ProcessGroups(Path proc, LongSupplier nanoClock) {
    this.proc = proc;
    this.nanoClock = nanoClock;
  }

  /// Of a thread that makes a request as this user and group; none of one that is not seen from
  /// here.
  public List<Integer> of(int thread, int uid, int gid) {
    if (thread <= 0) {
      return List.of();
    }
    Caller caller = new Caller(thread, uid, gid);
    long now = nanoClock.getAsLong();
    Kept last = kept.get(thread % PLACES);
    if (last != null && last.caller.equals(caller) && now - last.readNanos < KEPT_NANOS) {
      return last.groups;
    }
    try {
      String status =
          Files.readString(proc.resolve(thread + "/status"), StandardCharsets.ISO_8859_1);
      List<Integer> groups = groups(status);
      if (!mayChangeThem(status)) {
        kept.set(thread % PLACES, new Kept(caller, now, groups));
      }
      return groups;
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean mayChangeThem(String status) {
    String permitted = field(status, "CapPrm");
    return permitted.isEmpty() || (Long.parseUnsignedLong(permitted, 16) & CAP_SETGID) != 0;
  }

  private static List<Integer> groups(String status) {
    return Arrays.stream(field(status, "Groups").split(" "))
        .filter(word -> !word.isEmpty())
        .map(Long::parseLong)
        .filter(gid -> gid <= Integer.MAX_VALUE)
        .map(Long::intValue)
        .toList();
  }

  /// A process chooses its name, which stands above. The kernel escapes a line feed in it, but no
  /// carriage return: nothing else may count as the end of a line.
  private static String field(String status, String name) {
    String label = '\n' + name + ':';
    int at = status.indexOf(label);
    return at < 0
        ? ""
        : status.substring(at + label.length(), status.indexOf('\n', at + 1)).strip();
  }
}
