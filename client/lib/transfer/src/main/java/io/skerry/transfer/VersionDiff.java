package io.skerry.transfer;

import io.skerry.client.FileReader;
import io.skerry.client.FileVersions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.eclipse.jgit.diff.DiffFormatter;
import org.eclipse.jgit.diff.HistogramDiff;
import org.eclipse.jgit.diff.RawText;
import org.eclipse.jgit.diff.RawTextComparator;

/// Compares two versions of a file. Thread-safe.
public final class VersionDiff {
  /// Maximum size of a file that is compared line by line, which happens in memory.
  public static final int MAX_TEXT_BYTES = 4 << 20;

  /// The result of a comparison. All but `EQUAL` mean that the contents differ.
  public enum Kind {
    EQUAL,
    BINARY,
    TOO_LARGE,
    TEXT
  }

  private final Kind kind;
  private final byte[] before;
  private final byte[] after;

  private VersionDiff(Kind kind, byte[] before, byte[] after) {
    this.kind = kind;
    this.before = before;
    this.after = after;
  }

  /// Compares two open files, which the caller must close. Large files of equal size are read up to
  /// their first difference.
  public static VersionDiff of(FileReader first, FileReader second) throws IOException {
    try (InputStream oldData = first.stream();
        InputStream newData = second.stream()) {
      byte[] before = oldData.readNBytes(MAX_TEXT_BYTES + 1);
      byte[] after = newData.readNBytes(MAX_TEXT_BYTES + 1);
      Kind kind = Kind.TEXT;
      if (first.size() == second.size()
          && Arrays.equals(before, after)
          && hasSameRest(oldData, newData)) {
        kind = Kind.EQUAL;
      } else if (isBinary(before) || isBinary(after)) {
        kind = Kind.BINARY;
      } else if (Math.max(before.length, after.length) > MAX_TEXT_BYTES) {
        kind = Kind.TOO_LARGE;
      }
      return new VersionDiff(kind, before, after);
    }
  }

  public Kind kind() {
    return kind;
  }

  /// Writes a unified diff that patch(1) accepts, or nothing if the contents are equal. Binary
  /// files and files over [#MAX_TEXT_BYTES] that differ get a single line.
  ///
  /// @param from the ID of the old version
  /// @param to the ID of the new version
  /// @throws IOException as for [FileVersions#open], or if `out` fails
  public static void write(
      FileVersions versions, String path, String from, String to, OutputStream out)
      throws IOException {
    try (FileReader first = versions.open(path, from);
        FileReader second = versions.open(path, to)) {
      if (from.equals(to)) {
        return;
      }
      VersionDiff diff = of(first, second);
      String pair = "%s (%s) and %s (%s)".formatted(path, from, path, to);
      switch (diff.kind) {
        case EQUAL -> {}
        case BINARY -> print(out, "Binary files " + pair + " differ");
        case TOO_LARGE ->
            print(out, "Files " + pair + " differ; they are too large to compare line by line");
        case TEXT -> {
          print(out, "--- " + path + '\t' + from);
          print(out, "+++ " + path + '\t' + to);
          diff.writeHunks(out);
        }
      }
    }
  }

  /// Writes a unified diff without its header, or nothing unless the kind is [Kind#TEXT].
  public void writeHunks(OutputStream out) throws IOException {
    if (kind != Kind.TEXT) {
      return;
    }
    RawText oldText = new RawText(before);
    RawText newText = new RawText(after);
    try (DiffFormatter formatter = new DiffFormatter(out)) {
      formatter.format(
          new HistogramDiff().diff(RawTextComparator.DEFAULT, oldText, newText), oldText, newText);
    }
  }

  private static boolean hasSameRest(InputStream first, InputStream second) throws IOException {
    byte[] block;
    do {
      block = first.readNBytes(MAX_TEXT_BYTES);
      if (!Arrays.equals(block, second.readNBytes(MAX_TEXT_BYTES))) {
        return false;
      }
    } while (block.length > 0);
    return true;
  }

  /// Returns whether data counts as binary, which it does if it contains a NUL byte.
  public static boolean isBinary(byte[] data) {
    return IntStream.range(0, data.length).anyMatch(i -> data[i] == 0);
  }

  private static void print(OutputStream out, String line) throws IOException {
    out.write((line + '\n').getBytes(StandardCharsets.UTF_8));
  }
}
