package io.skerry.sync;

import io.skerry.transfer.PathFilter;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Parses the rules that select a conflict policy by path. Thread-safe.
public final class ConflictRules {
  private ConflictRules() {}

  private record Rule(PathFilter filter, ConflictPolicy policy) {
    static Rule parse(String text) {
      int separator = text.lastIndexOf('=');
      String name = text.substring(separator + 1);
      if (text.startsWith("!")) {
        throw new IllegalArgumentException("conflict rule '" + text + "' cannot be negated");
      }
      List<String> patterns = separator < 0 ? List.of() : List.of(text.substring(0, separator));
      for (ConflictPolicy policy : ConflictPolicy.values()) {
        if (policy.name().replace('_', '-').equalsIgnoreCase(name)) {
          return new Rule(new PathFilter(List.of(), patterns), policy);
        }
      }
      throw new IllegalArgumentException(
          "unknown conflict policy '" + name + "'; use keep-both, local, remote, merge or manual");
    }
  }

  /// Returns the policy for each relative path.
  ///
  /// @param conflictRules each is `POLICY` or `PATTERN=POLICY`; the last matching pattern wins
  /// @throws IllegalArgumentException if a rule is invalid
  public static Function<String, ConflictPolicy> parse(List<String> conflictRules) {
    List<Rule> rules =
        conflictRules.stream()
            .map(Rule::parse)
            .sorted(Comparator.comparing(rule -> !rule.filter().isEmpty()))
            .toList();
    return file ->
        rules.stream()
            .filter(rule -> !rule.filter().skips(file, false))
            .map(Rule::policy)
            .reduce(ConflictPolicy.KEEP_BOTH, (earlier, later) -> later);
  }
}
