package io.skerry.sync.internal.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.TreePath;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The files in which version control systems keep their state.
public final class RepositoryLayout {
  private static final List<String> GIT = List.of("HEAD", "objects/pack", "refs");

  /// The entries that each kind of metadata directory has as long as it is intact.
  private static final Map<String, List<String>> MARKERS =
      Map.of(
          ".git", GIT,
          ".hg", List.of("requires", "store/00changelog.i"),
          ".sl", List.of("requires", "store"),
          ".jj", List.of("repo/store", "working_copy"),
          ".svn", List.of("wc.db", "pristine"),
          ".bzr", List.of("branch-format", "repository/pack-names"));

  private static final int GIT_SIGNATURE = 0x44495243;
  private static final int GIT_STAT_BYTES = 40;
  private static final int GIT_EXTENDED_FLAG = 0x4000;
  private static final int MERCURIAL_PARENT_BYTES = 40;
  private static final int MAX_PATH_BYTES = 4096;
  private static final int MAX_TOTAL_PATH_BYTES = 64 << 20;

  private RepositoryLayout() {}

  /// Returns whether a path lies in a directory such as `.git`.
  public static boolean isMetadata(String path) {
    return Arrays.stream(TreePath.parent(path).split("/", -1)).anyMatch(MARKERS::containsKey);
  }

  /// Returns the relative paths that identify a directory as the metadata of an intact repository.
  /// A directory of any other name may be a bare Git repository.
  public static List<String> markers(String directory) {
    return MARKERS.getOrDefault(TreePath.name(directory), GIT);
  }

  /// Returns the root of the working tree whose tracked files are listed in `path`, if any.
  public static Optional<String> workingTree(String path) {
    String directory = TreePath.parent(path);
    return Set.of(".git/index", ".hg/dirstate")
            .contains(TreePath.name(directory) + "/" + TreePath.name(path))
        ? Optional.of(TreePath.parent(directory))
        : Optional.empty();
  }

  /// Returns the paths in a Git index or a Mercurial dirstate; empty if the format is unknown.
  public static Optional<Set<String>> trackedFiles(byte[] content) {
    for (int hashBytes : List.of(20, 32)) {
      try {
        ByteBuffer in = ByteBuffer.wrap(content);
        return Optional.of(
            in.getInt() == GIT_SIGNATURE ? readIndex(in, hashBytes) : readDirstate(in));
      } catch (BufferUnderflowException | IllegalArgumentException e) {
        // An index does not name its hash function, so the next one may fit.
      }
    }
    return Optional.empty();
  }

  /// See `gitformat-index(5)`.
  private static Set<String> readIndex(ByteBuffer in, int hashBytes) {
    int version = in.getInt();
    require(version >= 2 && version <= 4);
    Set<String> paths = new HashSet<>();
    byte[] name = new byte[MAX_PATH_BYTES];
    int length = 0;
    long total = 0;
    for (int count = in.getInt(); count > 0; count--) {
      int start = in.position();
      int flags = in.position(start + GIT_STAT_BYTES + hashBytes).getChar();
      in.position(in.position() + ((flags & GIT_EXTENDED_FLAG) == 0 ? 0 : 2));
      length = version == 4 ? length - readOffset(in) : 0;
      for (byte next = in.get(); next != 0; next = in.get()) {
        require(length >= 0 && length < name.length);
        name[length++] = next;
      }
      total += length;
      require(length > 0 && length == (flags & 0xfff) && total <= MAX_TOTAL_PATH_BYTES);
      in.position(in.position() + (version == 4 ? 0 : (start - in.position()) & 7));
      paths.add(new String(name, 0, length, UTF_8));
    }
    // A split index lists only the differences from another file.
    require(in.remaining() < hashBytes + 4 || in.getInt() != 0x6c696e6b);
    return paths;
  }

  private static int readOffset(ByteBuffer in) {
    int next = in.get();
    int value = next & 0x7f;
    while (next < 0) {
      next = in.get();
      value = ((value + 1) << 7) | (next & 0x7f);
      require(value <= MAX_PATH_BYTES);
    }
    return value;
  }

  /// Reads version 1: a state, three numbers, and the name with its length.
  private static Set<String> readDirstate(ByteBuffer in) {
    Set<String> paths = new HashSet<>();
    in.position(MERCURIAL_PARENT_BYTES);
    while (in.hasRemaining()) {
      byte state = in.get();
      int length = in.position(in.position() + 3 * Integer.BYTES).getInt();
      require("nmar".indexOf(state) >= 0 && length > 0 && length <= in.remaining());
      byte[] name = new byte[length];
      in.get(name);
      if (state != 'r') {
        paths.add(new String(name, UTF_8).split("\0", 2)[0]);
      }
    }
    return paths;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException();
    }
  }
}
