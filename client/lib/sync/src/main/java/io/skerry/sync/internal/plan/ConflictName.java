package io.skerry.sync.internal.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.TreePath;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names of conflict copies, such as `report.conflict-laptop-1a2b3c4d.txt`.
public final class ConflictName {
  private static final String MARKER = ".conflict-";
  private static final Pattern COPY =
      Pattern.compile("(?s)(.+)\\.conflict-([\\w-]+-[0-9a-f]{8})(\\.[^./]*|)");
  private static final int MAX_NAME_BYTES = 255;
  private static final int MAX_PART_LENGTH = 32;

  private ConflictName() {}

  /// Returns the path of a conflict copy in the same directory, shortened to 255 bytes if needed.
  ///
  /// @param device where the version was written
  /// @param unique distinguishes the copies of one path
  public static String of(String path, String device, Digest unique) {
    String name = TreePath.name(path);
    int dot = name.lastIndexOf('.');
    int end = dot > 0 && name.length() - dot <= MAX_PART_LENGTH ? dot : name.length();
    String label = device.isEmpty() ? "_" : device.replaceAll("[^\\w-]", "_");
    String suffix =
        MARKER
            + label.substring(0, Math.min(label.length(), MAX_PART_LENGTH))
            + "-"
            + unique.toString().substring(0, 8)
            + name.substring(end);
    while ((name.substring(0, end) + suffix).getBytes(UTF_8).length > MAX_NAME_BYTES) {
      end = name.offsetByCodePoints(end, -1);
    }
    return TreePath.child(TreePath.parent(path), name.substring(0, end) + suffix);
  }

  /// Returns the contested path, or empty if `path` is not a conflict copy.
  public static Optional<String> original(String path) {
    if (!path.contains(MARKER)) {
      return Optional.empty();
    }
    Matcher copy = COPY.matcher(TreePath.name(path));
    return copy.matches() && TreePath.isValidName(copy.group(1) + copy.group(3))
        ? Optional.of(TreePath.child(TreePath.parent(path), copy.group(1) + copy.group(3)))
        : Optional.empty();
  }

  /// Returns the path that an entry had before conflicts renamed it or one of its directories.
  public static String originalOfEachName(String path) {
    if (!path.contains(MARKER)) {
      return path;
    }
    String result = "";
    for (String name : path.split("/", -1)) {
      result = TreePath.child(result, original(name).orElse(name));
    }
    return result;
  }

  /// Returns an ordinary name for a conflict copy, such as `report.laptop-1a2b3c4d.txt`.
  public static String settled(String copy) {
    return TreePath.child(TreePath.parent(copy), TreePath.name(copy).replace(MARKER, "."));
  }
}
