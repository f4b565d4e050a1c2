package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Mirrors;
import io.skerry.mirror.MirrorHost;
import io.skerry.mirror.MirrorOperations;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// An administrator's command on this cluster's side of one link.
abstract class LinkSubcommand extends Subcommand {

  private record Result(String name, String message, Optional<Record> details) {}

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "The side to act on, if the link joins two namespaces of this cluster.")
  private Optional<String> namespace = Optional.empty();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(paramLabel = "LINK", description = "Name of the link.")
  private String name = "";

  private int exitCode;

  /// Performs the command and returns its exit code.
  abstract int run(Skerry admin, MirrorLink link) throws IOException;

  @Override
  public final Integer call() throws IOException {
    AdminRunner.run(
        context(),
        List.of(),
        admin -> exitCode = run(admin, select(admin.cluster().mirrors(), name, namespace)));
    return exitCode;
  }

  static MirrorLink select(Mirrors mirrors, String name, Optional<String> namespace)
      throws IOException {
    List<MirrorLink> sides =
        named(
            name,
            namespace.isPresent()
                ? mirrors.list(Namespaces.name(namespace.get()))
                : mirrors.list());
    if (sides.size() == 1) {
      return sides.getFirst();
    }
    throw CommandException.usage(
        "both sides of %s are in this cluster; add --namespace %s or --namespace %s"
            .formatted(name, sides.getFirst().namespace(), sides.getLast().namespace()));
  }

  /// Returns the sides of a link.
  ///
  /// @throws CommandException if there is none
  static List<MirrorLink> named(String name, List<MirrorLink> links) {
    List<MirrorLink> sides = links.stream().filter(link -> link.name().equals(name)).toList();
    if (sides.isEmpty()) {
      throw CommandException.of(name + ": no such link; see: skerry mirror list");
    }
    return sides;
  }

  /// Returns the operations that need only this cluster.
  final MirrorOperations operations(Skerry admin, MirrorLink link) {
    return new MirrorOperations(admin, link, Optional.empty(), terminal()::note);
  }

  /// Returns operations that do the service's work if the link is in `root` and no service runs.
  final MirrorOperations operations(Skerry admin, MirrorLink link, LinkRoot root)
      throws IOException {
    return new MirrorOperations(
        admin, link, new MirrorHost(root.path(context())).find(link), terminal()::note);
  }

  /// Prints a successful result.
  final int done(String message) {
    return done(message, Optional.empty());
  }

  /// Prints a successful result, with details that only JSON shows.
  final int done(String message, Optional<Record> details) {
    if (json) {
      terminal().json(new Result(name, message, details));
    } else {
      List.of(message.split("\n")).forEach(this::printLine);
    }
    return ExitCode.DONE;
  }

  final void confirm(String consequence) throws IOException {
    if (!terminal().isInteractive()) {
      throw CommandException.of(consequence + "; confirm with --yes");
    }
    terminal().confirm(consequence + ".");
  }
}
