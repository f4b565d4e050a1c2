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

  private VersionDiff() {}

  /// Writes a unified diff that `patch` accepts, or nothing if the contents are equal. Binary files
  /// and files over [#MAX_TEXT_BYTES] that differ get a single line.
  ///
  /// @param from the ID of the old version
  /// @param to the ID of the new version
  /// @throws IOException as for [FileVersions#open], or if `out` fails
  public static void write(
      FileVersions versions, String path, String from, String to, OutputStream out)
      throws IOException {
    try (FileReader first = versions.open(path, from);
        FileReader second = versions.open(path, to);
        InputStream oldData = first.stream();
        InputStream newData = second.stream()) {
      byte[] before = oldData.readNBytes(MAX_TEXT_BYTES + 1);
      byte[] after = newData.readNBytes(MAX_TEXT_BYTES + 1);
      if (first.status().size() == second.status().size()
          && Arrays.equals(before, after)
          && (from.equals(to) || hasSameRest(oldData, newData))) {
        return;
      }
      String pair = "%s (%s) and %s (%s)".formatted(path, from, path, to);
      if (isBinary(before) || isBinary(after)) {
        print(out, "Binary files " + pair + " differ");
      } else if (Math.max(before.length, after.length) > MAX_TEXT_BYTES) {
        print(out, "Files " + pair + " differ; they are too large to compare line by line");
      } else {
        print(out, "--- " + path + '\t' + from);
        print(out, "+++ " + path + '\t' + to);
        writeHunks(new RawText(before), new RawText(after), out);
      }
    }
  }

  private static void writeHunks(RawText before, RawText after, OutputStream out)
      throws IOException {
    try (DiffFormatter formatter = new DiffFormatter(out)) {
      formatter.format(
          new HistogramDiff().diff(RawTextComparator.DEFAULT, before, after), before, after);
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

  private static boolean isBinary(byte[] data) {
    return IntStream.range(0, data.length).anyMatch(i -> data[i] == 0);
  }

  private static void print(OutputStream out, String line) throws IOException {
    out.write((line + '\n').getBytes(StandardCharsets.UTF_8));
  }
}
