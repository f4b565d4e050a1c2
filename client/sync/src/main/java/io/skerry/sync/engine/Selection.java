package io.skerry.sync.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.endpoint.Digest;
import io.skerry.sync.endpoint.Entry;
import io.skerry.sync.endpoint.TreePath;
import io.skerry.sync.plan.ConflictName;
import io.skerry.sync.plan.Side;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.eclipse.jgit.ignore.IgnoreNode;

/// Decides which paths are synchronized, from the ignore file and the selected subtrees. Immutable.
final class Selection {
  private static final int MAX_RULE_BYTES = 1 << 20;

  private final SyncOptions options;
  private final byte[] text;
  private final IgnoreNode rules = new IgnoreNode();

  Selection(SyncOptions options, byte[] text) throws IOException {
    this.options = options;
    this.text = text;
    if (text.length > 0) {
      String withoutByteOrderMark = new String(text, UTF_8).replaceFirst("^\\x{FEFF}", "");
      rules.parse(new ByteArrayInputStream(withoutByteOrderMark.getBytes(UTF_8)));
    }
  }

  /// Reads the ignore file of one side.
  ///
  /// @throws IOException if it is unreadable, since ignored files must not be sent
  static Selection read(PairContext pair, Side side) throws IOException {
    String name = pair.options().ignoreFile();
    Entry entry = name.isEmpty() ? Entry.ABSENT : pair.on(side).stat(name);
    if (entry.isAbsent()) {
      return new Selection(pair.options(), new byte[0]);
    }
    if (!entry.isFile() || entry.size() > MAX_RULE_BYTES) {
      throw new IOException(name + " must be a readable regular file of at most 1 MiB");
    }
    return new Selection(pair.options(), ContentReader.readAll(pair.on(side), name, entry));
  }

  /// Returns a value that changes whenever the selection does.
  String fingerprint() {
    return Digest.of(text) + String.join("//", options.subtrees());
  }

  /// Returns whether to skip an entry whose parent is synchronized.
  boolean excludes(String path, Entry entry) {
    if (TreePath.name(path).equalsIgnoreCase(TreePath.STATE_DIRECTORY)) {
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
    return rules.isIgnored(path, entry.isDirectory() || entry.type() == Entry.Type.UNKNOWN)
        == IgnoreNode.MatchResult.IGNORED;
  }
}
