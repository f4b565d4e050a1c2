package io.skerry.sync.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.endpoint.Digest;
import io.skerry.sync.endpoint.Endpoint;
import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.endpoint.TreePath;
import io.skerry.sync.plan.ConflictName;
import io.skerry.sync.plan.Side;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.jgit.ignore.IgnoreNode;

/// Decides which paths are synchronized, from the ignore file and the selected subtrees. Immutable.
final class Selection {
  private static final int MAX_RULE_BYTES = 1 << 20;

  private final SyncOptions options;
  private final boolean hasStateDirectory;
  private final List<String> texts;
  private final List<IgnoreNode> ruleSets = new ArrayList<>();

  /// @param texts ignore files; a path is ignored if any of them says so
  Selection(PairContext pair, List<String> texts) throws IOException {
    this.options = pair.options();
    this.hasStateDirectory = pair.local().isHashing();
    this.texts = texts;
    for (String text : texts) {
      IgnoreNode rules = new IgnoreNode();
      rules.parse(new ByteArrayInputStream(text.replaceFirst("^\\x{FEFF}", "").getBytes(UTF_8)));
      ruleSets.add(rules);
    }
  }

  /// Reads the ignore file of one side, and its local conflict copies: the rules of a device that
  /// loses a conflict must go on protecting its files.
  ///
  /// @throws IOException if one is unreadable, since ignored files must not be sent
  static Selection read(PairContext pair, Side side) throws IOException {
    List<String> texts = new ArrayList<>();
    if (!pair.options().ignoreFile().isEmpty()) {
      readText(pair.on(side), pair.options().ignoreFile()).ifPresent(texts::add);
      Set<String> copies = new TreeSet<>(pair.state().conflictCopies());
      copies.addAll(pair.state().properties(ConflictRegistry.LOCAL_COPIES).keySet());
      if (pair.state().base(pair.options().ignoreFile()).local().isAbsent() && !texts.isEmpty()) {
        copies.addAll(pair.local().list("").keySet());
      }
      for (String copy : copies) {
        if (!copy.equals(pair.options().ignoreFile()) && isIgnoreFile(pair.options(), copy)) {
          readText(pair.local(), copy).ifPresent(texts::add);
        }
      }
    }
    return new Selection(pair, texts);
  }

  private static Optional<String> readText(Endpoint endpoint, String name) throws IOException {
    Entry entry = endpoint.stat(name);
    if (entry.isAbsent()) {
      return Optional.empty();
    }
    if (!entry.isFile() || entry.size() > MAX_RULE_BYTES) {
      throw new IOException(name + " must be a readable regular file of at most 1 MiB");
    }
    return Optional.of(new String(ContentReader.readAll(endpoint, name, entry), UTF_8));
  }

  /// Returns whether `path` is the ignore file or a conflict copy of it.
  static boolean isIgnoreFile(SyncOptions options, String path) {
    return ConflictName.original(path).orElse(path).equals(options.ignoreFile());
  }

  /// Returns a value that changes whenever the selection does.
  String fingerprint() {
    return Digest.of(String.join("\0", texts).getBytes(UTF_8))
        + String.join("//", options.subtrees());
  }

  /// Returns whether renaming a directory would select an entry in it that is now skipped.
  boolean isExposedByMove(Endpoint endpoint, String from, String to) throws IOException {
    if (texts.isEmpty() && options.subtrees().isEmpty()) {
      return false;
    }
    for (Map.Entry<String, Entry> child : endpoint.list(from).entrySet()) {
      String before = TreePath.child(from, child.getKey());
      String after = TreePath.child(to, child.getKey());
      Entry entry = child.getValue();
      if (!excludes(after, entry)
          && (excludes(before, entry)
              || (entry.isDirectory() && isExposedByMove(endpoint, before, after)))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether to skip an entry whose parent is synchronized.
  boolean excludes(String path, Entry entry) {
    if (hasStateDirectory && TreePath.name(path).equalsIgnoreCase(TreePath.STATE_DIRECTORY)) {
      return true;
    }
    if (entry.isAbsent() || path.equals(options.ignoreFile())) {
      return false;
    }
    // A conflict copy travels wherever its original does.
    return matches(path, entry)
        && ConflictName.original(path).map(original -> excludes(original, entry)).orElse(true);
  }

  private boolean matches(String path, Entry entry) {
    if (!options.subtrees().isEmpty()
        && options.subtrees().stream()
            .noneMatch(tree -> TreePath.isWithin(path, tree) || TreePath.isWithin(tree, path))) {
      return true;
    }
    boolean directory = entry.isDirectory() || entry.type() == Entry.Type.UNKNOWN;
    for (IgnoreNode rules : ruleSets) {
      if (rules.isIgnored(path, directory) == IgnoreNode.MatchResult.IGNORED) {
        return true;
      }
    }
    return false;
  }
}
