package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Quotes one word of a [ShellCommand]. The result contains no control characters.
public final class ShellWord {
  private static final String CONTROL = "\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}";

  /// What `cmd` interprets, also within single quotes. The launcher for Windows is a batch file, so
  /// this applies to the arguments that PowerShell passes as well, unless they contain a space.
  private static final String OPERATORS = "&|<>^";

  /// What no quoting protects in both `cmd` and PowerShell: quotes, and the start of a variable.
  private static final String UNQUOTABLE = "[" + CONTROL + "\"\\u2018-\\u201E]|%(?=[A-Za-z_=])";

  /// What a shell expands within double quotes.
  private static final String EXPANDED = "$`!";

  private static final Pattern ESCAPED =
      Pattern.compile(UNQUOTABLE + "|['\\\\" + OPERATORS + EXPANDED + "]");

  private ShellWord() {}

  /// Quotes a word for the shells of a system. On Windows, `?` replaces what `cmd` and PowerShell
  /// cannot both quote.
  public static String quote(String word, OperatingSystem system) {
    return system == OperatingSystem.WINDOWS ? quoteForWindows(word) : quote(word);
  }

  /// Quotes a word exactly for a POSIX shell, if necessary. The result runs nothing on Windows
  /// either, where a server's message may be read.
  public static String quote(String word) {
    if (word.matches("(?!=)[\\w./:@+=,-]+")) {
      return word;
    }
    if (!Pattern.compile(UNQUOTABLE).matcher(word).find()) {
      // In fish, a backslash is special within single quotes.
      if (!hasAny(word, "'\\" + OPERATORS)) {
        return "'" + word + "'";
      }
      if (!hasAny(word, "\\" + EXPANDED) && !exposesOperator(word)) {
        return '"' + word + '"';
      }
    }
    // A shell without dollar-single-quotes (POSIX.1-2024) reads this as other, harmless text.
    return "$'" + ESCAPED.matcher(word).replaceAll(match -> octal(match.group())) + "'";
  }

  private static String octal(String character) {
    StringBuilder escapes = new StringBuilder();
    for (byte value : character.getBytes(StandardCharsets.UTF_8)) {
      escapes.append("\\%03o".formatted(value & 0xff));
    }
    return Matcher.quoteReplacement(escapes.toString());
  }

  private static String quoteForWindows(String text) {
    if (text.matches("[\\w./:=\\\\-]+")) {
      return text;
    }
    String word = text.replaceAll(UNQUOTABLE, "?");
    String doubled = word.replaceFirst("(\\\\+)$", "$1$1");
    if (!word.contains("'") && (hasAny(word, EXPANDED) || exposesOperator(word))) {
      // Correct in PowerShell, and harmless in cmd.
      return hasAny(word, OPERATORS) ? "'\"" + doubled + "\"'" : "'" + word + "'";
    }
    String unsafe = EXPANDED + (exposesOperator(word) ? OPERATORS : "");
    return '"' + doubled.replaceAll("[" + unsafe + "]", "?") + '"';
  }

  private static boolean exposesOperator(String word) {
    return hasAny(word, OPERATORS) && !word.contains(" ");
  }

  private static boolean hasAny(String word, String characters) {
    return word.chars().anyMatch(it -> characters.indexOf(it) >= 0);
  }
}
