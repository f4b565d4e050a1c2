package io.skerry.proto.types;

/// Formats the arguments of the commands that messages suggest.
public final class ShellWord {
  private ShellWord() {}

  /// Quotes a word for a POSIX shell if necessary. Other users choose the names in a path.
  public static String quote(String word) {
    return word.matches("[\\w./:@%+=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /// Quotes a word for the shells of a system. On Windows, it runs no command in either `cmd` or
  /// PowerShell; characters for which they have no common quoting may be replaced with `?`.
  public static String quote(String word, OperatingSystem system) {
    if (system != OperatingSystem.WINDOWS) {
      return quote(word);
    }
    if (word.matches("[\\w./:\\\\-]+")) {
      return word;
    }
    if (word.matches(".*[$`].*") && !word.matches("(?s).*[&|<>^%\"'\\u2018-\\u201E].*")) {
      return "'" + word + "'"; // correct in PowerShell, and harmless in cmd
    }
    String safe = word.replaceAll("[$`\"\\u201C-\\u201E]|%(?=.*%)", "?");
    return '"' + safe.replaceFirst("(\\\\+)$", "$1$1") + '"';
  }
}
