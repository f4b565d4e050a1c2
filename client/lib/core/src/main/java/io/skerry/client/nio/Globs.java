package io.skerry.client.nio;

import java.nio.file.PathMatcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Creates path matchers for the "glob" and "regex" syntaxes specified by {@link
/// java.nio.file.FileSystem}.
final class Globs {
  private static final String META = "\\^$.|?*+()[]{}";

  private final String glob;
  private final StringBuilder regex = new StringBuilder("^");
  private int position;
  private boolean inGroup;

  private Globs(String glob) {
    this.glob = glob;
  }

  static PathMatcher matcher(String syntaxAndPattern) {
    int colon = syntaxAndPattern.indexOf(':');
    if (colon <= 0) {
      throw new IllegalArgumentException("not of the form SYNTAX:PATTERN: " + syntaxAndPattern);
    }
    String syntax = syntaxAndPattern.substring(0, colon);
    String text = syntaxAndPattern.substring(colon + 1);
    Pattern pattern;
    if (syntax.equalsIgnoreCase("glob")) {
      pattern = Pattern.compile(new Globs(text).regex(), Pattern.DOTALL);
    } else if (syntax.equalsIgnoreCase("regex")) {
      pattern = Pattern.compile(text);
    } else {
      throw new UnsupportedOperationException("Syntax '" + syntax + "' not recognized");
    }
    return path -> pattern.matcher(path.toString()).matches();
  }

  private String regex() {
    while (position < glob.length()) {
      char c = glob.charAt(position);
      position++;
      switch (c) {
        case '\\' -> literal(escaped());
        case '[' -> bracket();
        case '{' -> openGroup();
        case '}' -> closeGroup();
        case ',' -> regex.append(inGroup ? ")|(?:" : ",");
        case '*' -> star();
        case '?' -> regex.append("[^/]");
        default -> literal(c);
      }
    }
    if (inGroup) {
      throw syntaxError("Missing '}'");
    }
    return regex.append('$').toString();
  }

  private void literal(char c) {
    if (META.indexOf(c) >= 0) {
      regex.append('\\');
    }
    regex.append(c);
  }

  private char escaped() {
    if (position == glob.length()) {
      throw syntaxError("No character to escape");
    }
    char c = glob.charAt(position);
    position++;
    return c;
  }

  private void star() {
    if (position < glob.length() && glob.charAt(position) == '*') {
      position++;
      regex.append(".*");
    } else {
      regex.append("[^/]*");
    }
  }

  private void openGroup() {
    if (inGroup) {
      throw syntaxError("Cannot nest groups");
    }
    inGroup = true;
    regex.append("(?:(?:");
  }

  private void closeGroup() {
    regex.append(inGroup ? "))" : "\\}");
    inGroup = false;
  }

  /// Translates a bracket expression, which never matches a slash.
  private void bracket() {
    regex.append("[[^/]&&[");
    if (position < glob.length() && glob.charAt(position) == '!') {
      regex.append('^');
      position++;
    }
    int first = position;
    while (position < glob.length() && (glob.charAt(position) != ']' || position == first)) {
      char c = glob.charAt(position);
      if (c == '/') {
        throw syntaxError("Explicit 'name separator' in class");
      }
      boolean range = c == '-' && position > first && position + 1 < glob.length();
      if (!range && (c == '-' || c == '\\' || c == '[' || c == ']' || c == '&' || c == '^')) {
        regex.append('\\');
      }
      regex.append(c);
      position++;
    }
    if (position == glob.length()) {
      throw syntaxError("Missing ']'");
    }
    position++;
    regex.append("]]");
  }

  private PatternSyntaxException syntaxError(String description) {
    return new PatternSyntaxException(description, glob, Math.max(0, position - 1));
  }
}
