package io.skerry.mirror.link;

import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.ConflictRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Stores the conflict rules of a two-way link in the options of its settings, one rule per line.
public final class LinkConflictRules {
  private static final String KEY = "conflict";

  private LinkConflictRules() {}

  /// Returns a copy of a link's options with other rules.
  ///
  /// @param rules each is `POLICY` or `PATTERN=POLICY`; the last matching pattern wins
  /// @throws IllegalArgumentException if a rule is invalid or selects the policy `manual`, which
  ///   would leave the sides different until someone decides
  public static Map<String, String> store(Map<String, String> options, List<String> rules) {
    String text = String.join("\n", rules);
    if (text.lines().anyMatch(rule -> rule.matches("(?i)(.*=)?manual"))) {
      throw new IllegalArgumentException(
          "a link has no policy manual; use keep-both and skerry mirror resolve");
    }
    ConflictRules.parse(List.of(text.split("\\R", -1)));
    Map<String, String> changed = new HashMap<>(options);
    changed.put(KEY, text);
    return changed;
  }

  /// Returns the policy for each path.
  public static Function<String, ConflictPolicy> load(Map<String, String> options) {
    return ConflictRules.parse(options.getOrDefault(KEY, "").lines().toList());
  }
}
