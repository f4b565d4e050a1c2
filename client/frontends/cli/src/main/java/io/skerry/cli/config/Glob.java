package io.skerry.cli.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A shell pattern for one file name, as in `fnmatch(3)`: `*`, `?`, bracket expressions and
/// backslash escapes. Every string is a valid pattern. Immutable.
public final class Glob {
  /// The token for `*`, which is recognized by identity.
  private static final IntPredicate STAR = Character::isValidCodePoint;

  private static final Pattern BRACKET =
      Pattern.compile("\\[([!^]?+)(]?+(?:\\[:[a-z]+:]|\\\\.|[^]])*+)]", Pattern.DOTALL);
  private static final Pattern MEMBER =
      Pattern.compile(
          "\\[:(alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper|xdigit):]"
              + "|\\\\?(.)(?:-\\\\?(.))?",
          Pattern.DOTALL);

  private final List<IntPredicate> tokens = new ArrayList<>();
  private final boolean leadingDot;

  /// Compiles a pattern. An unclosed `[` matches itself.
  public Glob(String pattern) {
    leadingDot = pattern.startsWith(".") || pattern.startsWith("\\.");
    Matcher bracket = BRACKET.matcher(pattern);
    int i = 0;
    while (i < pattern.length()) {
      char c = pattern.charAt(i);
      if (c == '*' || c == '?') {
        tokens.add(c == '*' ? STAR : _ -> true);
        i++;
      } else if (bracket.region(i, pattern.length()).lookingAt()) {
        IntPredicate members = members(bracket.group(2));
        tokens.add(bracket.group(1).isEmpty() ? members : members.negate());
        i = bracket.end();
      } else {
        i += c == '\\' && i + 1 < pattern.length() ? 1 : 0;
        int literal = pattern.codePointAt(i);
        tokens.add(other -> other == literal);
        i += Character.charCount(literal);
      }
    }
  }

  private static IntPredicate members(String text) {
    IntPredicate members = _ -> false;
    for (Matcher member = MEMBER.matcher(text); member.find(); ) {
      if (member.group(1) != null) {
        Pattern named = Pattern.compile("(?U)\\p{" + member.group(1) + '}');
        members = members.or(c -> named.matcher(Character.toString(c)).matches());
      } else {
        int low = member.group(2).codePointAt(0);
        int high = member.group(3) == null ? low : member.group(3).codePointAt(0);
        members = members.or(c -> low <= c && c <= high);
      }
    }
    return members;
  }

  /// Like [#matches], but a leading dot must be matched explicitly, as in the shell.
  public boolean matchesVisible(String name) {
    return (leadingDot || !name.startsWith(".")) && matches(name);
  }

  /// Returns whether the text contains a character that is special in a pattern.
  public static boolean isPattern(String text) {
    return text.chars().anyMatch(c -> "*?[\\".indexOf(c) >= 0);
  }

  /// Returns whether the whole name matches. A leading dot is not special.
  public boolean matches(String name) {
    int[] text = name.codePoints().toArray();
    // matched[i]: whether the tokens so far match the first i characters.
    boolean[] matched = new boolean[text.length + 1];
    matched[0] = true;
    for (IntPredicate token : tokens) {
      if (token.equals(STAR)) {
        for (int i = 1; i <= text.length; i++) {
          matched[i] |= matched[i - 1];
        }
      } else {
        for (int i = text.length; i >= 0; i--) {
          matched[i] = i > 0 && matched[i - 1] && token.test(text[i - 1]);
        }
      }
    }
    return matched[text.length];
  }
}
