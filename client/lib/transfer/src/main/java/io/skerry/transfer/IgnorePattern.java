package io.skerry.transfer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/// One pattern in the syntax of `gitignore(5)`. Immutable.
///
/// Matching takes time proportional to the length of the path times the length of the pattern, so
/// patterns may come from other users. The algorithm is from Cox, "Glob Matching Can Be Simple And
/// Fast Too" (2017), applied to the characters of a name and again to the names of a path.
public final class IgnorePattern {
  private static final Map<String, String> CLASSES =
      Map.ofEntries(
          Map.entry("alnum", "09AZaz"),
          Map.entry("alpha", "AZaz"),
          Map.entry("blank", "  \t\t"),
          Map.entry("cntrl", "\0\037\177\177"),
          Map.entry("digit", "09"),
          Map.entry("graph", "!~"),
          Map.entry("lower", "az"),
          Map.entry("print", " ~"),
          Map.entry("punct", "!/:@[`{~"),
          Map.entry("space", "\t\r  "),
          Map.entry("upper", "AZ"),
          Map.entry("xdigit", "09AFaf"));
  private static final int MAX_CLASS_LENGTH = "[:xdigit:]".length();

  /// Matches one element of a sequence or, if `repeats`, any number of arbitrary elements.
  private record Token<T>(T test, boolean repeats) {}

  private interface ElementTest<T> {
    boolean matches(T test, int index);
  }

  private static final Token<IntPredicate> STAR = new Token<>(c -> true, true);
  private static final Token<List<Token<IntPredicate>>> ANY_NAMES = new Token<>(List.of(), true);

  private final List<Token<List<Token<IntPredicate>>>> names = new ArrayList<>();
  private final boolean negated;
  private final boolean directoryOnly;
  private final boolean anchored;

  /// A relative path, decoded once for any number of patterns.
  public static final class Candidate {
    private final int[][] names;
    private final boolean directory;

    /// Takes a path without a leading or trailing slash.
    public Candidate(String path, boolean directory) {
      this.names =
          Arrays.stream(path.split("/", -1))
              .map(name -> name.codePoints().toArray())
              .toArray(int[][]::new);
      this.directory = directory;
    }
  }

  private IgnorePattern(String text) {
    negated = text.startsWith("!");
    directoryOnly = text.endsWith("/");
    String body = text.substring(negated ? 1 : 0, text.length() - (directoryOnly ? 1 : 0));
    anchored = body.contains("/");
    Parser parser = new Parser(body.startsWith("/") ? body.substring(1) : body);
    do {
      int start = parser.at;
      List<Token<IntPredicate>> name = parser.name();
      if (name.isEmpty()) {
        throw new IllegalArgumentException();
      }
      boolean anyNames = anchored && name.equals(List.of(STAR)) && parser.at - start > 1;
      if (anyNames && !parser.hasNext()) {
        names.add(new Token<>(name, false)); // "a/**" does not match "a".
      }
      names.add(anyNames ? ANY_NAMES : new Token<>(name, false));
    } while (parser.skipSeparator());
  }

  /// Parses a line. Returns empty for a comment, and for a pattern that is blank or malformed.
  public static Optional<IgnorePattern> parse(String line) {
    int end = 0;
    for (int i = 0; i < line.length(); i++) {
      if (line.charAt(i) != ' ') {
        i += line.charAt(i) == '\\' ? 1 : 0;
        end = Math.min(i + 1, line.length());
      }
    }
    try {
      return line.startsWith("#")
          ? Optional.empty()
          : Optional.of(new IgnorePattern(line.substring(0, end)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Returns whether the pattern starts with `!`.
  public boolean isNegated() {
    return negated;
  }

  /// Returns whether the pattern names the entry itself, regardless of negation.
  ///
  /// @param depth the number of leading names that lead to the directory of the pattern
  public boolean matches(Candidate path, int depth) {
    int first = anchored ? depth : path.names.length - 1;
    return (path.directory || !directoryOnly)
        && matches(
            names,
            path.names.length - first,
            (name, index) -> matchesName(name, path.names[first + index]));
  }

  private static boolean matchesName(List<Token<IntPredicate>> tokens, int[] name) {
    return matches(tokens, name.length, (test, index) -> test.test(name[index]));
  }

  /// After a mismatch, only the last repetition is extended: it can absorb whatever an earlier one
  /// could.
  private static <T> boolean matches(List<Token<T>> tokens, int length, ElementTest<T> element) {
    int next = 0;
    int retryToken = -1;
    int retryIndex = 0;
    for (int index = 0; index < length || next < tokens.size(); ) {
      if (next < tokens.size() && tokens.get(next).repeats()) {
        retryToken = ++next;
        retryIndex = index;
      } else if (index == length) {
        return false;
      } else if (next < tokens.size() && element.matches(tokens.get(next).test(), index)) {
        next++;
        index++;
      } else if (retryToken >= 0) {
        next = retryToken;
        index = ++retryIndex;
      } else {
        return false;
      }
    }
    return true;
  }

  /// Throws `IllegalArgumentException` for malformed text.
  private static final class Parser {
    private final String text;
    private int at;

    Parser(String text) {
      this.text = text;
    }

    boolean hasNext() {
      return at < text.length();
    }

    boolean skipSeparator() {
      return skip("/") || skip("\\/");
    }

    private boolean skip(String prefix) {
      boolean found = text.startsWith(prefix, at);
      at += found ? prefix.length() : 0;
      return found;
    }

    private int literal() {
      skip("\\");
      if (!hasNext()) {
        throw new IllegalArgumentException();
      }
      int c = text.codePointAt(at);
      at += Character.charCount(c);
      return c;
    }

    List<Token<IntPredicate>> name() {
      List<Token<IntPredicate>> tokens = new ArrayList<>();
      while (hasNext() && !text.startsWith("/", at) && !text.startsWith("\\/", at)) {
        if (skip("*")) {
          if (tokens.isEmpty() || !tokens.get(tokens.size() - 1).repeats()) {
            tokens.add(STAR);
          }
        } else if (skip("?")) {
          tokens.add(new Token<>(c -> true, false));
        } else if (skip("[")) {
          tokens.add(new Token<>(set(), false));
        } else {
          int wanted = literal();
          tokens.add(new Token<>(c -> c == wanted, false));
        }
      }
      return tokens;
    }

    private IntPredicate set() {
      boolean inverted = skip("!") || skip("^");
      StringBuilder ranges = new StringBuilder();
      do {
        String ahead = text.substring(at, Math.min(text.length(), at + MAX_CLASS_LENGTH));
        int end = ahead.indexOf(":]", 2);
        if (ahead.startsWith("[:") && end > 0) {
          ranges.append(
              Optional.ofNullable(CLASSES.get(ahead.substring(2, end)))
                  .orElseThrow(IllegalArgumentException::new));
          at += end + 2;
        } else {
          int low = literal();
          int high = !text.startsWith("-]", at) && skip("-") ? literal() : low;
          ranges.appendCodePoint(low).appendCodePoint(Math.max(low, high));
        }
      } while (!skip("]"));
      int[] bounds = ranges.codePoints().toArray();
      return c -> {
        for (int i = 0; i + 1 < bounds.length; i += 2) {
          if (bounds[i] <= c && c <= bounds[i + 1]) {
            return !inverted;
          }
        }
        return inverted;
      };
    }
  }
}
