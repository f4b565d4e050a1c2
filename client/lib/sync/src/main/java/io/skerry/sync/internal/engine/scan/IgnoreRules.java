package io.skerry.sync.internal.engine.scan;

import io.skerry.proto.parallel.Parallel;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.RuleText;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.transfer.IgnorePattern;
import java.io.IOException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One version of the ignore files of a tree, each read when it is first needed. A deeper file
/// takes precedence, and within a file a later line. Thread-safe.
public final class IgnoreRules {
  /// Limits the files that apply to one path together, and thereby the time to match it.
  private static final int MAX_BYTES = RuleText.MAX_BYTES;

  /// Limits the files of the whole tree, and thereby memory and the time to read them.
  private static final long MAX_TOTAL_BYTES = 8 << 20;

  /// The least that a file counts for, which limits their number.
  private static final int MIN_FILE_BYTES = 512;

  private static final String DELETABLE_PREFIX = "(?d)";

  public enum Verdict {
    /// No rule matches.
    NONE,
    INCLUDED,
    IGNORED,
    /// Ignored, and deleted together with its directory.
    DELETABLE;

    boolean excludes() {
      return this == IGNORED || this == DELETABLE;
    }
  }

  private record Rule(IgnorePattern pattern, Verdict verdict) {}

  /// The ignore files of one directory, and those above it.
  ///
  /// @param failure why the rules are unknown, if they are
  private record Level(
      int depth,
      List<List<Rule>> files,
      long bytes,
      @Nullable Level parent,
      @Nullable IOException failure) {}

  private final Parallel.Function<String, List<String>> source;
  private final Map<String, Level> levels = new ConcurrentHashMap<>();
  private final AtomicLong totalBytes = new AtomicLong();

  /// @param source returns the texts of a directory's ignore files
  IgnoreRules(Parallel.Function<String, List<String>> source) {
    this.source = source;
  }

  /// Returns the text of an ignore file; empty if there is no such file.
  public static String read(Endpoint endpoint, String path) throws IOException {
    Entry entry = endpoint.stat(path);
    if (entry.isAbsent() || entry.isDirectory()) {
      return "";
    }
    if (!entry.isFile() || entry.size() > MAX_BYTES) {
      throw new IOException("must be a readable regular file of at most 128 KiB");
    }
    return RuleText.decode(ContentHasher.readAll(endpoint, path, entry));
  }

  /// Returns whether a line is a rule, rather than blank, a comment, malformed, or a path with a
  /// `.` or `..` that never matches.
  public static boolean isRule(String line) {
    return line.lines().toList().equals(List.of(line))
        && !RuleText.hasWindowsSeparator(line)
        && !parse(line).isEmpty()
        && Arrays.stream(line.split("/", -1)).noneMatch(name -> name.matches("!?\\.\\.?"));
  }

  private static List<Rule> parse(String text) {
    List<Rule> rules = new ArrayList<>();
    for (String line : composed(text).lines().toList()) {
      boolean deletable = line.startsWith(DELETABLE_PREFIX);
      Verdict verdict = deletable ? Verdict.DELETABLE : Verdict.IGNORED;
      IgnorePattern.parse(deletable ? line.substring(DELETABLE_PREFIX.length()) : line)
          .map(pattern -> new Rule(pattern, pattern.isNegated() ? Verdict.INCLUDED : verdict))
          .ifPresent(rules::add);
    }
    return rules;
  }

  /// An editor and a disk may spell an accented letter differently.
  private static String composed(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFC);
  }

  /// Judges an entry by itself, without regard to its ancestors. It is deletable only if no plain
  /// rule matches it, so that adding a rule never endangers a file that another rule protects.
  ///
  /// @throws IOException if the rules for the entry are unknown, since it must then not be sent
  Verdict verdict(String path, boolean directory) throws IOException {
    Level nearest = level(TreePath.parent(path));
    if (nearest.failure() != null) {
      throw nearest.failure();
    }
    if (nearest.bytes() == 0) {
      return Verdict.NONE;
    }
    IgnorePattern.Candidate candidate = new IgnorePattern.Candidate(composed(path), directory);
    Verdict result = Verdict.NONE;
    boolean plain = false;
    for (Level level = nearest; level != null; level = level.parent()) {
      Verdict here = Verdict.NONE;
      for (List<Rule> file : level.files()) {
        Verdict last = Verdict.NONE;
        for (Rule rule : file) {
          if (rule.pattern().matches(candidate, level.depth())) {
            last = rule.verdict();
            plain |= last == Verdict.IGNORED;
          }
        }
        // The rules of a device that loses a conflict must go on protecting its files.
        here = here.excludes() || last == Verdict.NONE ? here : last;
      }
      result = result == Verdict.NONE ? here : result;
    }
    return result.excludes() && plain ? Verdict.IGNORED : result;
  }

  /// Returns why the rules for a directory's entries are unknown, if they are.
  Optional<IOException> failure(String directory) {
    return Optional.ofNullable(level(directory).failure());
  }

  private Level level(String directory) {
    Level level = levels.get(directory);
    if (level == null) {
      Level parent =
          directory.isEmpty()
              ? new Level(0, List.of(), 0, null, null)
              : level(TreePath.parent(directory));
      level =
          levels.computeIfAbsent(
              directory, _ -> parent.failure() == null ? load(directory, parent) : parent);
    }
    return level;
  }

  private Level load(String directory, Level parent) {
    try {
      List<String> texts = source.apply(directory).stream().filter(it -> !it.isEmpty()).toList();
      long bytes = texts.stream().mapToLong(it -> Math.max(MIN_FILE_BYTES, it.length())).sum();
      if (bytes == 0) {
        return parent;
      }
      if (parent.bytes() + bytes > MAX_BYTES || totalBytes.addAndGet(bytes) > MAX_TOTAL_BYTES) {
        throw new IOException(
            "the ignore files exceed 128 KiB for one path or 8 MiB in total; shorten them");
      }
      return new Level(
          directory.isEmpty() ? 0 : directory.split("/", -1).length,
          texts.stream().map(IgnoreRules::parse).toList(),
          parent.bytes() + bytes,
          parent,
          null);
    } catch (StaleEntryException e) {
      return new Level(0, List.of(), 0, null, e);
    } catch (IOException e) {
      String message = "skipped, because its ignore rules are unknown: " + e.getMessage();
      return new Level(0, List.of(), 0, null, new IOException(message, e));
    }
  }
}
