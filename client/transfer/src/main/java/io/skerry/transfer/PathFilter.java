package io.skerry.transfer;

import java.util.ArrayList;
import java.util.List;
import org.eclipse.jgit.ignore.FastIgnoreRule;

/// Selects entries by patterns in the syntax of `gitignore(5)`. Immutable.
///
/// An entry is skipped if the last exclude pattern that matches it is not negated, unless an
/// include pattern matches it too. If there are only include patterns, files are skipped unless
/// they or one of their directories match.
public final class PathFilter {
  /// Selects everything.
  public static final PathFilter ALL = new PathFilter(List.of(), List.of());

  private final List<FastIgnoreRule> excludes;
  private final List<FastIgnoreRule> includes;

  /// Creates a filter.
  ///
  /// @throws IllegalArgumentException if a pattern is blank or malformed
  public PathFilter(List<String> excludes, List<String> includes) {
    this.excludes = parse(excludes);
    this.includes = parse(includes);
  }

  private static List<FastIgnoreRule> parse(List<String> patterns) {
    List<FastIgnoreRule> rules = new ArrayList<>();
    for (String pattern : patterns) {
      // A pattern on its own is never meant as a comment, and "./a" is meant as "/a".
      FastIgnoreRule rule =
          new FastIgnoreRule(pattern.replaceFirst("^#", "[#]").replaceFirst("^\\./", "/"));
      if (pattern.isBlank() || rule.isEmpty()) {
        throw new IllegalArgumentException("invalid pattern '" + pattern + "'");
      }
      rules.add(rule);
    }
    return rules;
  }

  /// Returns whether there are no patterns.
  public boolean isEmpty() {
    return excludes.isEmpty() && includes.isEmpty();
  }

  /// Returns whether to skip an entry. The caller must not descend into a skipped directory.
  ///
  /// @param path relative to the root of the tree, without a leading slash
  public boolean skips(String path, boolean directory) {
    if (excludes.isEmpty()) {
      return !includes.isEmpty() && !directory && !matches(includes, path, false, false);
    }
    return matches(excludes, path, directory, true) && !matches(includes, path, directory, true);
  }

  /// @param exact false to also match the directories that contain `path`
  private static boolean matches(
      List<FastIgnoreRule> rules, String path, boolean directory, boolean exact) {
    for (int i = rules.size() - 1; i >= 0; i--) {
      if (rules.get(i).isMatch(path, directory, exact)) {
        return rules.get(i).getResult();
      }
    }
    return false;
  }
}
