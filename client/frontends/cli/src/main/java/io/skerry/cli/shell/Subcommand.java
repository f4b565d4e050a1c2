package io.skerry.cli.shell;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// An executable subcommand of `skerry`. [#call] returns an [ExitCode], and the `footer` of the
/// subclass's `@Command` annotation lists examples.
@Command(footerHeading = "%nExamples:%n")
public abstract class Subcommand implements Callable<Integer> {
  private @Nullable CommandContext context;

  /// Sets the execution environment. Must be called before the command runs.
  public final void setContext(CommandContext context) {
    this.context = context;
  }

  protected final CommandContext context() {
    return Objects.requireNonNull(context, "the context is not set");
  }

  protected final Terminal terminal() {
    return context().terminal();
  }

  /// Prints a line to standard output.
  protected final void printLine(String text) {
    terminal().line(text);
  }
}
