package io.skerry.transfer.repository;

import io.skerry.disk.FileNames;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The position of an entry in a cluster, relative to the repositories around it.
///
/// @param text the absolute path
public record RepositoryPath(String text, Markers markers) {
  /// Examines the ancestors of the entry. It is called only if a name suggests a control file.
  public interface Markers {
    /// Returns the [RepositoryPath#MARKER_NAMES] that an ancestor has.
    ///
    /// @param levels 1 for the entry's directory, 2 for the parent of that, and so on
    Set<String> above(int levels) throws IOException;
  }

  /// The names that make a directory a Git repository, as Git spells them.
  public static final Set<String> MARKER_NAMES =
      Set.of("HEAD", "objects", "refs", "commondir", "worktrees");

  /// Returns whether an entry at this position makes Git and Mercurial run no command.
  public boolean isInert(Download.Kind kind, Download.Reader content) throws IOException {
    List<String> names = Arrays.stream(text.substring(1).split("/")).map(FileNames::fold).toList();
    return ControlFiles.isInert(
        names,
        index -> isGitDirectory(names.size() - 1 - index),
        new Download(kind, content, () -> false));
  }

  private boolean isGitDirectory(int levels) throws IOException {
    return ControlFiles.formGitDirectory(
        markers.above(levels).stream().map(FileNames::fold).collect(Collectors.toSet()));
  }

  /// Returns whether it depends on the content or the author if an entry here is acceptable.
  public boolean needsCheck(Download.Kind kind) throws IOException {
    return !isInert(kind, maxBytes -> Optional.empty());
  }
}
