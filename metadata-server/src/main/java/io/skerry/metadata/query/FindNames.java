package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Searches a directory tree by name in bounded pages, in preorder. It finds exactly the entries
/// that the caller could find by listing directories, and follows no symbolic links in the tree.
///
/// @param text words that must all occur in a name, regardless of case and Unicode normalization
/// @param cursor relative path of the last entry of the previous page; empty for the first page
/// @param maxEntries maximum number of entries that a page examines
public record FindNames(
    Caller caller, FileTarget tree, String text, List<Name> cursor, int maxEntries) {
  static final int MAX_MATCHES = 100;

  /// A page ends once the paths of its matches are this long.
  private static final int MAX_PATH_BYTES = 256 << 10;

  private static final Pattern SPACES = Pattern.compile(" +");

  /// @param path relative to the tree
  public record Match(List<Name> path, Inode inode) {}

  /// A page can be empty without being the last.
  ///
  /// @param inaccessible directories that the caller may not list
  /// @param cursor where the next page resumes; empty after the last page
  public record Page(List<Match> matches, long inaccessible, List<Name> cursor) {}

  public FindNames {
    cursor = List.copyOf(cursor);
  }

  public Page execute(StateReader live) throws RejectedException {
    if (text.isBlank() || text.length() > Name.MAX_BYTES) {
      throw RejectedException.invalid("A search needs 1 to " + Name.MAX_BYTES + " characters");
    }
    List<String> words = SPACES.splitAsStream(fold(text.strip())).distinct().toList();
    TreeTraversal traversal =
        new TreeTraversal(HistoryView.of(live), caller, tree, cursor, /* followRoutes= */ true);
    if (cursor.isEmpty()) {
      FileTypeChecks.requireDirectory(traversal.start().orElseThrow());
    }
    List<Match> matches = new ArrayList<>();
    int bytes = 0;
    for (int entries = 0;
        entries < maxEntries && matches.size() < MAX_MATCHES && bytes < MAX_PATH_BYTES;
        entries++) {
      Optional<Dentry> entry = traversal.nextEntry();
      if (entry.isEmpty()) {
        break;
      }
      if (containsAll(fold(entry.get().name().value()), words)) {
        List<Name> path = traversal.cursor();
        matches.add(new Match(path, traversal.child(entry.get())));
        bytes += path.stream().mapToInt(Name::bytes).sum();
      }
    }
    return new Page(matches, traversal.inaccessible(), traversal.cursor());
  }

  private static boolean containsAll(String name, List<String> words) {
    for (String word : words) {
      if (!name.contains(word)) {
        return false;
      }
    }
    return true;
  }

  private static String fold(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
  }
}
