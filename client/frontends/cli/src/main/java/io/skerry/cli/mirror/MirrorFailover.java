package io.skerry.cli.mirror;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.ChangePreview;
import io.skerry.mirror.SiteOperations;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Promotes replicas without their primary.
@Command(
    name = "failover",
    header = "Make this cluster the primary after the other one is lost.",
    description =
        "Returns each namespace to its recovery point and makes it writable. If the"
            + " primary is reachable, use switchover, which loses nothing. Can be repeated after"
            + " an interruption.",
    footer = {
      "  skerry mirror failover --all --dry-run",
      "  skerry mirror failover --all",
      "  skerry mirror failover data --yes"
    })
final class MirrorFailover extends RoleSubcommand {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--force",
      description = "Also promote a side that was superseded or restored from a backup.")
  private boolean force;

  MirrorFailover() {
    super(SiteOperations.Change.FAILOVER);
  }

  @Override
  int run(Skerry admin, List<MirrorLink> links) throws IOException {
    ChangePreview preview = preview(admin, links, force);
    if (isDryRun()) {
      return printPreview(preview);
    }
    String other = links.getFirst().peer().siteName();
    if (!yes
        && preview.links().stream()
            .anyMatch(it -> it.refusal().isEmpty() && it.loss().isPresent())) {
      describe(preview).forEach(line -> terminal().note(terminal().sanitize(line)));
      String consequence = "a failover omits the latest changes at " + other;
      if (!terminal().isInteractive()) {
        throw CommandException.of(consequence + "; confirm with --yes");
      }
      terminal().confirm(consequence + ".");
    } else {
      preview
          .links()
          .forEach(link ->
              link.warnings()
                  .forEach(it -> terminal().note(link.name() + ": " + terminal().sanitize(it))));
      siteWarnings(preview).forEach(line -> terminal().note(terminal().sanitize(line)));
    }
    int exitCode = perform(admin, links, Optional.empty(), force);
    admin.cluster().health().warnings().stream()
        .filter(it -> it.code() == NoticeCode.PROVIDER_ACCOUNTS_UNCONFIRMED)
        .forEach(it -> terminal().note(it.description()));
    terminal()
        .note(
            "when %s is back, run at both sites: %s"
                .formatted(other, ShellCommand.of("skerry mirror failback %s", selection())));
    terminal()
        .note(
            ("if it is lost, run at a new cluster: %s; and here: skerry mirror create"
                    + " --all --replace")
                .formatted(
                    ShellCommand.of(
                        "skerry mirror token %s --site-name %s",
                        links.stream().map(MirrorLink::namespace).toList(), other)));
    return exitCode;
  }
}
