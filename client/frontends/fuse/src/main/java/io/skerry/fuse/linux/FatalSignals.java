package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Detects through `/proc` that a caller has been killed. FUSE interrupts cannot tell: the kernel
/// sends only one per request, for any signal.
public final class FatalSignals {
  /// SIGCHLD to SIGURG (17 to 23) and SIGWINCH (28), which do not terminate a process. Bit 0 is
  /// signal 1.
  private static final long HARMLESS = (0x7fL << 16) | (1L << 27);

  private FatalSignals() {}

  /// Returns whether a signal is terminating the thread; false if it is not visible in `/proc`.
  public static boolean isKilled(int thread) {
    try {
      String status =
          Files.readString(Path.of("/proc/" + thread + "/status"), StandardCharsets.ISO_8859_1);
      long pending = mask(status, "SigPnd") | mask(status, "ShdPnd");
      long survived = mask(status, "SigBlk") | mask(status, "SigIgn") | mask(status, "SigCgt");
      return (pending & ~survived & ~HARMLESS) != 0;
    } catch (IOException | NumberFormatException e) {
      return false;
    }
  }

  private static long mask(String status, String name) {
    return Long.parseUnsignedLong(ProcessGroups.field(status, name), 16);
  }
}
