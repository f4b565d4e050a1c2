package io.skerry.cli.shell;

import io.skerry.proto.types.Spelling;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Describes a command line that cannot be parsed.
public final class UsageError {
  private UsageError() {}

  /// Returns one line, with a suggestion if a command or an option is mistyped.
  public static String describe(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    CommandSpec spec = command.getCommandSpec();
    String message =
        Objects.toString(failure.getMessage(), "invalid arguments").replaceAll("\\s*\\n\\s*", " ");
    List<String> unmatched =
        failure instanceof CommandLine.UnmatchedArgumentException e
            ? e.getUnmatched()
            : command.getUnmatchedArguments();
    if (unmatched.isEmpty()) {
      return message;
    }
    String first = unmatched.getFirst();
    boolean option = first.startsWith("-");
    if (option) {
      String name = first.split("=", 2)[0];
      String suggestion = Spelling.suggestion(name, longOptions(spec));
      message = "Unknown option: '" + name + "'" + suggestion;
      if (!suggestion.isEmpty()) {
        return message;
      }
    }
    // The positional parameters of a command such as sync take a mistyped subcommand.
    String word =
        spec.positionalParameters().stream()
            .flatMap(parameter -> parameter.originalStringValues().stream())
            .findFirst()
            .orElse(option ? "" : first);
    String suggestion = Spelling.suggestion(word, spec.subcommands().keySet());
    boolean needsCommand = !spec.subcommands().isEmpty() && spec.positionalParameters().isEmpty();
    return !suggestion.isEmpty() || (needsCommand && !option)
        ? "unknown command: " + word + suggestion
        : message;
  }

  private static List<String> longOptions(CommandSpec spec) {
    return spec.options().stream()
        .flatMap(option -> Stream.of(option.names()))
        .filter(name -> name.length() > 2)
        .toList();
  }
}
