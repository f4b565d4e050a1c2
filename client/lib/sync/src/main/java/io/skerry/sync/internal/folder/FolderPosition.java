package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.skerry.disk.Descriptor;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;

/// A number in the folder that grows with each pass that changes the base. A copy or a backup takes
/// it along, which reveals that its files are older than the base. Thread-safe.
final class FolderPosition {
  private static final String FILE = "position";
  private static final int DIGITS = 16;

  private final Descriptor root;
  private boolean flushed;
  private boolean advanced;

  FolderPosition(Descriptor root) {
    this.root = root;
  }

  /// Gives the file its final size, so that advancing it needs no space.
  static void create(Descriptor marker) throws IOException {
    if (!marker.finds(FILE)) {
      write(marker, 0);
    }
  }

  synchronized void startPass() {
    advanced = false;
  }

  /// A flush precedes every change of the base.
  synchronized void onFlush() {
    flushed = true;
  }

  /// See [io.skerry.sync.internal.endpoint.Endpoint#position].
  synchronized Optional<String> get(String earlier) throws IOException {
    long position = 0;
    if (root.status(TreePath.STATE_DIRECTORY).isDirectory()) {
      try (Descriptor marker = root.openDirectory(TreePath.STATE_DIRECTORY)) {
        position = read(marker);
        if (flushed && !advanced && !precedes(position, earlier)) {
          // The time also orders two copies that take turns with one state.
          position = Math.max(position + 1, System.currentTimeMillis());
          write(marker, position);
          advanced = true;
        }
      }
    }
    flushed = false;
    return precedes(position, earlier) ? Optional.empty() : Optional.of(Long.toString(position));
  }

  private static boolean precedes(long position, String other) {
    return !other.isEmpty() && position < Long.parseLong(other);
  }

  private static long read(Descriptor marker) throws IOException {
    if (!marker.status(FILE).isFile()) {
      return 0;
    }
    try (Descriptor file = marker.open(FILE)) {
      String text = new String(file.read(0, DIGITS), US_ASCII);
      return text.matches("0\\p{XDigit}{15}") ? HexFormat.fromHexDigitsToLong(text) : 0;
    }
  }

  private static void write(Descriptor marker, long position) throws IOException {
    try (Descriptor file = marker.openOrCreate(FILE)) {
      file.write(0, HexFormat.of().toHexDigits(position).getBytes(US_ASCII));
      file.sync();
    }
  }
}
