package io.skerry.proto.types;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A command that a message suggests for copying. Immutable.
///
/// Other users choose the names in a path, so no value may be able to run anything or act as an
/// option. `PrintedCommandTest` checks that every command with a value is built here.
public final class ShellCommand {
  /// @param operand whether the word starts with a value, which a parser must not take as an option
  private record Word(String text, boolean operand) {
    boolean isOption() {
      return !operand && text.startsWith("-");
    }

    boolean isMistakenForOption() {
      return operand && text.startsWith("-");
    }
  }

  private final List<Word> words;

  private ShellCommand(List<Word> words) {
    this.words = List.copyOf(words);
  }

  /// Builds a command, as in `of("skerry namespace set %s store=%s", namespace, store)`.
  ///
  /// @param template a constant: words separated by spaces, with `%s` for each value. The word
  ///   after a long option is its argument, so flags belong after the operands
  /// @param values the text of each becomes part of its word. For a word that is only `%s`, a
  ///   collection or another command supplies any number of words
  public static ShellCommand of(String template, Object... values) {
    if (template.split("%s", -1).length != values.length + 1) {
      throw new IllegalArgumentException(values.length + " values for: " + template);
    }
    Iterator<Object> remaining = Arrays.asList(values).iterator();
    List<Word> words = new ArrayList<>();
    for (String word : template.split(" ", -1)) {
      if (word.equals("%s")) {
        addWords(remaining.next(), words);
      } else {
        String text =
            Pattern.compile("%s")
                .matcher(word)
                .replaceAll(match -> Matcher.quoteReplacement(remaining.next().toString()));
        words.add(new Word(text, word.startsWith("%s")));
      }
    }
    return new ShellCommand(words);
  }

  private static void addWords(Object value, List<Word> words) {
    if (value instanceof ShellCommand command) {
      words.addAll(command.words);
    } else if (value instanceof Collection<?> items) {
      items.forEach(item -> addWords(item, words));
    } else {
      words.add(new Word(value.toString(), /* operand= */ true));
    }
  }

  /// Returns the command that sets an environment variable in a POSIX shell.
  public static String export(String variable, Object value) {
    return "export " + variable + '=' + ShellWord.quote(value.toString());
  }

  /// Returns the command for the shells of the system that this process runs on.
  @Override
  public String toString() {
    return format(OperatingSystem.current());
  }

  /// Returns the command for the shells of a system, on one line and without control characters.
  public String format(OperatingSystem system) {
    return arguments().stream()
        .map(word -> ShellWord.quote(word, system))
        .collect(Collectors.joining(" "));
  }

  /// Attaches a value with a leading dash to its option, or moves it behind `--` together with the
  /// operands that follow it.
  private List<String> arguments() {
    List<String> front = new ArrayList<>();
    List<String> back = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      Word word = words.get(i);
      boolean argument =
          i > 0 && words.get(i - 1).isOption() && words.get(i - 1).text.startsWith("--");
      if (argument && word.isMistakenForOption()) {
        front.add(front.remove(front.size() - 1) + '=' + word.text);
      } else if (argument || word.isOption() || (back.isEmpty() && !word.isMistakenForOption())) {
        front.add(word.text);
      } else {
        back.add(word.text);
      }
    }
    if (!back.isEmpty()) {
      front.add("--");
      front.addAll(back);
    }
    return front;
  }
}
