package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Mirrors;
import io.skerry.mirror.ChangePreview;
import io.skerry.mirror.DisconnectedClients;
import io.skerry.mirror.MirrorHost;
import io.skerry.mirror.SiteOperations;
import io.skerry.mirror.SiteOperations.Change;
import io.skerry.mirror.SiteOperations.Outcome;
import io.skerry.mirror.SiteOperations.State;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command that changes the primary of one link, or of all links to another site.
abstract class RoleSubcommand extends Subcommand {
  @Option(names = "--all", description = "Every one-way link to the other site, in parallel.")
  private boolean all;

  @Option(
      names = "--partner",
      paramLabel = "SITE",
      description = "With --all: the other site, if links lead to several.")
  private Optional<String> partner = Optional.empty();

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "The side to act on, if the link joins two namespaces of this cluster.")
  private Optional<String> namespace = Optional.empty();

  @Option(
      names = "--dry-run",
      description = "Only show what would be lost and who could not connect.")
  private boolean dryRun;

  @Option(names = "--json", description = "Print JSON; an array with --all.")
  private boolean json;

  @Parameters(arity = "0..1", paramLabel = "LINK", description = "Name of the link.")
  private Optional<String> name = Optional.empty();

  private final Change change;
  private int exitCode;

  RoleSubcommand(Change change) {
    this.change = change;
  }

  /// Performs or previews the change, and returns the exit code.
  abstract int run(Skerry admin, List<MirrorLink> links) throws IOException;

  @Override
  public final Integer call() throws IOException {
    if (all == name.isPresent()) {
      throw CommandException.usage("specify either a link or --all; see: skerry mirror list");
    } else if (all ? namespace.isPresent() : partner.isPresent()) {
      throw CommandException.usage("--partner needs --all, and --namespace needs a link");
    }
    AdminRunner.run(
        context(), List.of(), admin -> exitCode = run(admin, select(admin.cluster().mirrors())));
    return exitCode;
  }

  private List<MirrorLink> select(Mirrors mirrors) throws IOException {
    return all
        ? SiteOperations.select(mirrors.list(), change, partner)
        : List.of(LinkSubcommand.select(mirrors, name.orElseThrow(), namespace));
  }

  final boolean isDryRun() {
    return dryRun;
  }

  /// Returns the operand that selects the same links, at either site.
  final ShellCommand selection() {
    return name.map(it -> ShellCommand.of("%s", it)).orElse(ShellCommand.of("--all"));
  }

  final ChangePreview preview(Skerry admin, List<MirrorLink> links, boolean force)
      throws IOException {
    return ChangePreview.of(admin, links, change, all, force);
  }

  final int printPreview(ChangePreview preview) {
    if (json) {
      terminal().json(preview);
    } else {
      describe(preview).forEach(this::printLine);
    }
    return preview.hasRefusals() ? ExitCode.FAILED : ExitCode.DONE;
  }

  static List<String> describe(ChangePreview preview) {
    List<String> lines = new ArrayList<>();
    for (ChangePreview.LinkPreview link : preview.links()) {
      lines.add(
          link.name() + ": " + link.refusal().map("would fail: "::concat).orElse(link.effect()));
      link.loss().ifPresent(it -> lines.add("  " + describe(it)));
      link.warnings().forEach(it -> lines.add("  " + it));
    }
    lines.addAll(siteWarnings(preview));
    return lines;
  }

  static List<String> siteWarnings(ChangePreview preview) {
    List<String> lines = new ArrayList<>(preview.warnings());
    DisconnectedClients disconnected = preview.disconnected();
    if (!disconnected.users().isEmpty()) {
      lines.add(
          "users without a credential that works here: " + String.join(", ", disconnected.users()));
    }
    if (!disconnected.devices().isEmpty()) {
      lines.add("devices that have not learned of this site, and would have to join it:");
      disconnected
          .devices()
          .forEach(it -> lines.add("  %s: %s (%s)".formatted(it.user(), it.note(), it.id())));
    }
    return lines;
  }

  private static String describe(ChangePreview.Loss loss) {
    return loss.recoveryPoint()
            .map(it -> "without the other side's changes after " + LinkText.time(it))
            .orElse("without a recovery point")
        + loss.sinceReport()
            .map(age ->
                "; lag %s, backlog %d files (%s) as reported %s ago"
                    .formatted(
                        LinkText.duration(loss.lag()),
                        loss.backlogFiles(),
                        Quantity.formatSize(loss.backlogBytes()),
                        LinkText.duration(age)))
            .orElse("");
  }

  /// Performs the change and prints the outcomes.
  final int perform(Skerry admin, List<MirrorLink> links, Optional<LinkRoot> root, boolean force)
      throws IOException {
    SiteOperations operations =
        new SiteOperations(
            admin,
            root.map(it -> new MirrorHost(it.path(context()))),
            (link, line) -> terminal().note(all ? link + ": " + line : line));
    // Every step survives a crash, so the exit need not wait.
    try (CancelOnSignal signal = new CancelOnSignal(Duration.ZERO)) {
      signal.onSignal(() -> terminal().note(interruption()));
      return print(operations.run(links, change, force), links.getFirst().peer().siteName());
    }
  }

  private String interruption() {
    return "interrupted; %sa namespace whose %s is unfinished can stay read-only until you repeat"
            .formatted(
                change == Change.FAILOVER
                    ? ""
                    : "a running service completes the requests made so far; otherwise ",
                change.label())
        + " the command; see: skerry mirror status";
  }

  private int print(List<Outcome> outcomes, String other) {
    long failed = count(outcomes, State.FAILED);
    long waiting = count(outcomes, State.WAITING);
    if (!all && failed > 0) {
      throw CommandException.of(outcomes.getFirst().message());
    } else if (json) {
      terminal().json(all ? outcomes : outcomes.getFirst());
    }
    for (Outcome outcome : outcomes) {
      String prefix = all ? outcome.name() + ": " : "";
      if (outcome.state() == State.FAILED) {
        terminal().error(prefix + terminal().sanitize(outcome.message()));
      } else if (!json && !(all && outcome.state() == State.WAITING)) {
        (prefix + outcome.message().replace("\n", all ? "\n  " : "\n"))
            .lines()
            .forEach(this::printLine);
      }
    }
    if (all && !json) {
      printLine(
          "%s: %d of %d link(s) done"
                  .formatted(change.label(), count(outcomes, State.DONE), outcomes.size())
              + (failed == 0
                  ? ""
                  : "; %d failed: correct that and repeat the command".formatted(failed))
              + (waiting == 0
                  ? ""
                  : "; %d authorized here: run at %s: skerry mirror failback --all"
                      .formatted(waiting, other)));
    }
    return failed == 0 ? ExitCode.DONE : ExitCode.FAILED;
  }

  private static long count(List<Outcome> outcomes, State state) {
    return outcomes.stream().filter(it -> it.state() == state).count();
  }
}
