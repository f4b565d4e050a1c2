package io.skerry.transfer;

import java.util.ArrayList;
import java.util.List;

/// Selects entries by patterns in the syntax of `gitignore(5)`. Immutable.
///
/// An entry is skipped if the last exclude pattern that matches it is not negated, unless an
/// include pattern matches it too. If there are only include patterns, files are skipped unless
/// they or one of their directories match.
public final class PathFilter {
  /// Selects everything.
  public static final PathFilter ALL = new PathFilter(List.of(), List.of());

  private final List<IgnorePattern> excludes;
  private final List<IgnorePattern> includes;

  /// Creates a filter.
  ///
  /// @throws IllegalArgumentException if a pattern is blank or malformed
  public PathFilter(List<String> excludes, List<String> includes) {
    this.excludes = parse(excludes);
    this.includes = parse(includes);
  }

  private static List<IgnorePattern> parse(List<String> patterns) {
    List<IgnorePattern> rules = new ArrayList<>();
    for (String pattern : patterns) {
      // A pattern on its own is never meant as a comment, and "./a" is meant as "/a".
      rules.add(
          IgnorePattern.parse(pattern.replaceFirst("^#", "[#]").replaceFirst("^\\./", "/"))
              .orElseThrow(
                  () -> new IllegalArgumentException("invalid pattern '" + pattern + "'")));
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
      List<IgnorePattern> rules, String path, boolean directory, boolean exact) {
    List<IgnorePattern.Candidate> candidates = new ArrayList<>();
    candidates.add(new IgnorePattern.Candidate(path, directory));
    for (int end = path.indexOf('/'); !exact && end > 0; end = path.indexOf('/', end + 1)) {
      candidates.add(new IgnorePattern.Candidate(path.substring(0, end), true));
    }
    for (int i = rules.size() - 1; i >= 0; i--) {
      IgnorePattern rule = rules.get(i);
      if (candidates.stream().anyMatch(candidate -> rule.matches(candidate, 0))) {
        return !rule.isNegated();
      }
    }
    return false;
  }
}
