package io.skerry.proto.types;

/// Formats the arguments of the commands that messages suggest.
public final class ShellWord {
  private ShellWord() {}

  /// Quotes a word for a POSIX shell if necessary. Other users choose the names in a path.
  public static String quote(String word) {
    return word.matches("[\\w./:@%+=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
