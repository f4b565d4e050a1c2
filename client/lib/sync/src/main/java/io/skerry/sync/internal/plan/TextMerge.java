package io.skerry.sync.internal.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;
import org.eclipse.jgit.diff.RawText;
import org.eclipse.jgit.diff.RawTextComparator;
import org.eclipse.jgit.merge.MergeAlgorithm;
import org.eclipse.jgit.merge.MergeChunk;
import org.eclipse.jgit.merge.MergeResult;

/// Three-way merge of text by lines, with Git's algorithm.
public final class TextMerge {
  /// The size of the largest file that is merged.
  public static final int MAX_BYTES = 1 << 20;

  private TextMerge() {}

  /// Returns whether `content` is UTF-8 without NUL characters.
  public static boolean isText(byte[] content) {
    String text = new String(content, UTF_8);
    return text.indexOf(0) < 0 && Arrays.equals(text.getBytes(UTF_8), content);
  }

  /// Returns the merged text, or empty if an input is not text or the edits overlap.
  public static Optional<byte[]> merge(byte[] base, byte[] local, byte[] remote) {
    if (!isText(base) || !isText(local) || !isText(remote)) {
      return Optional.empty();
    }
    MergeResult<RawText> result =
        new MergeAlgorithm()
            .merge(
                RawTextComparator.DEFAULT,
                new RawText(base),
                new RawText(local),
                new RawText(remote));
    if (result.containsConflicts()) {
      return Optional.empty();
    }
    StringBuilder merged = new StringBuilder();
    for (MergeChunk chunk : result) {
      merged.append(
          result
              .getSequences()
              .get(chunk.getSequenceIndex())
              .getString(chunk.getBegin(), chunk.getEnd(), false));
    }
    return Optional.of(merged.toString().getBytes(UTF_8));
  }
}
