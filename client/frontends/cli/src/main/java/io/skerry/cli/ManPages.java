package io.skerry.cli;

import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Writes a manual page for each command, for the release build. Picocli's own generator produces
/// AsciiDoc, which needs a converter and loses the layout of the examples.
///
/// @param date the date in the footer of each page, as YYYY-MM-DD
record ManPages(Path directory, String version, String date) {
  /// Wide enough that picocli leaves line breaking to man(1).
  private static final int UNWRAPPED = 2000;

  /// Arguments: `DIRECTORY VERSION DATE [CLASS...]`. The classes are commands that the launcher
  /// starts directly.
  static void main(String[] arguments) throws IOException, ClassNotFoundException {
    ManPages pages = new ManPages(Path.of(arguments[0]), arguments[1], arguments[2]);
    pages.write(new CommandTable(CommandContext.ofProcess()).commandLine());
    for (String name : List.of(arguments).subList(3, arguments.length)) {
      pages.write(new CommandLine(Class.forName(name)));
    }
  }

  /// Writes the pages of a command and its visible subcommands. Removes their inherited options,
  /// which only the top-level page lists.
  void write(CommandLine command) throws IOException {
    CommandSpec spec = command.getCommandSpec();
    List.copyOf(spec.options()).stream().filter(OptionSpec::inherited).forEach(spec::remove);
    spec.usageMessage().width(UNWRAPPED);
    Help help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
    Files.writeString(directory.resolve(name(spec) + ".1"), page(help));
    for (Help subcommand : help.subcommands().values()) {
      write(subcommand.commandSpec().commandLine());
    }
  }

  private String page(Help help) {
    CommandSpec spec = help.commandSpec();
    Stream<ArgSpec> arguments =
        Stream.concat(spec.positionalParameters().stream(), spec.options().stream());
    return ".TH %s 1 %s \"Skerry %s\" \"Skerry Manual\"\n.nh\n.ad l\n"
            .formatted(name(spec).toUpperCase(Locale.ROOT), date, version)
        + section("NAME", Stream.of(escape(name(spec) + " - " + help.header())))
        + section("SYNOPSIS", help.synopsis(0).lines().map(line -> escape(line.strip()) + "\n.br"))
        + section("DESCRIPTION", help.description().lines().map(ManPages::escape))
        + section("OPTIONS", arguments.filter(it -> !it.hidden()).map(it -> argument(help, it)))
        + section("COMMANDS", help.subcommands().values().stream().map(ManPages::subcommand))
        + section("EXAMPLES", Stream.of(examples(help)).filter(text -> !text.isEmpty()))
        + section("SEE ALSO", parents(spec).stream());
  }

  private static String section(String title, Stream<String> lines) {
    String body = lines.collect(Collectors.joining("\n"));
    return body.isBlank() ? "" : ".SH " + title + "\n" + body + "\n";
  }

  private static String argument(Help help, ArgSpec argument) {
    String names = argument instanceof OptionSpec option ? String.join(", ", option.names()) : "";
    String label =
        help.parameterLabelRenderer()
            .renderParameterLabel(argument, Help.Ansi.OFF, List.of())
            .plainString();
    return ".TP\n\\fB%s\\fI%s\\fR\n%s"
        .formatted(escape(names), escape(label), escape(String.join("\n", argument.description())));
  }

  private static String subcommand(Help help) {
    return ".TP\n" + reference(help.commandSpec()) + "\n" + escape(help.header());
  }

  private static String examples(Help help) {
    String footer = help.footer().stripTrailing().stripIndent();
    return footer.isEmpty() ? "" : ".EX\n" + escape(footer) + "\n.EE";
  }

  private static List<String> parents(CommandSpec spec) {
    List<String> references = new ArrayList<>();
    for (CommandSpec parent = spec.parent(); parent != null; parent = parent.parent()) {
      references.add(reference(parent) + (parent.parent() == null ? " for global options" : ","));
    }
    return references;
  }

  private static String reference(CommandSpec spec) {
    return "\\fB" + escape(name(spec)) + "\\fR(1)";
  }

  private static String name(CommandSpec spec) {
    return spec.qualifiedName().replace(' ', '-');
  }

  /// Keeps roff from interpreting text or replacing characters that users copy into a shell.
  private static String escape(String text) {
    return text.stripTrailing()
        .replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("`", "\\(ga")
        .replace("~", "\\(ti")
        .replace("^", "\\(ha")
        .replaceAll("(?m)^[.]", "\\\\&.");
  }
}
