package io.skerry.proto.types;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/// Suggests corrections for mistyped names in error messages.
public final class Spelling {
  private static final int MIN_LENGTH = 2;
  private static final int MIN_PREFIX = 3;
  private static final int SHORT_WORD = 5;

  private Spelling() {}

  /// Returns ` (did you mean "NAME"?)` for the most similar valid name, or the empty string if none
  /// is similar. Case and leading hyphens are ignored.
  public static String suggestion(String typed, Collection<String> valid) {
    String word = normalize(typed);
    int limit = word.length() <= SHORT_WORD ? 1 : 2;
    return valid.stream()
        .filter(name -> word.length() >= MIN_LENGTH && !name.equals(typed))
        .filter(name ->
            distance(word, normalize(name)) <= limit
                || (word.length() >= MIN_PREFIX && normalize(name).startsWith(word)))
        .min(
            Comparator.<String>comparingInt(name -> distance(word, normalize(name)))
                .thenComparingInt(name -> Math.abs(normalize(name).length() - word.length())))
        .map(name -> " (did you mean \"" + name + "\"?)")
        .orElse("");
  }

  private static String normalize(String name) {
    return name.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
  }

  /// The optimal string alignment distance: insertions, deletions, substitutions and swaps.
  private static int distance(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int substitution = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(substitution, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        boolean swapped =
            i > 1
                && j > 1
                && a.charAt(i - 1) == b.charAt(j - 2)
                && a.charAt(i - 2) == b.charAt(j - 1);
        if (swapped) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[a.length()][b.length()];
  }
}
