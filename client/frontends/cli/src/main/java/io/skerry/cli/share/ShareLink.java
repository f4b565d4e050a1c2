package io.skerry.cli.share;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.LinkStatus;
import io.skerry.client.NewLink;
import io.skerry.client.Skerry;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a share link.
@Command(
    name = "link",
    header = "Create a URL with which anybody can download a file or directory.",
    description = {
      "The link is read-only, never exceeds your own access, and is shown only once. It needs a",
      "shared console. You must own the namespace, the target or a directory above it. The link",
      "follows its target, and ends when that is deleted or replaced by another file."
    },
    footer = {
      "  skerry share link /data/team/report.pdf",
      "  skerry share link /data/team/photos --ttl 30d --password --note 'for the printer'"
    })
public final class ShareLink extends Subcommand {
  @Parameters(paramLabel = "PATH", description = "The file or directory.")
  private String path = "";

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Lifetime, at most 365d (default: 7d).")
  private String lifetime = "7d";

  @Option(
      names = "--password",
      arity = "0",
      description =
          "Require a password of at least 8 characters. It is prompted for, or read from standard"
              + " input.")
  private boolean password;

  @Option(names = "--note", paramLabel = "TEXT", description = "Description to show in listings.")
  private String note = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private record Result(String url, LinkStatus link) {}

  @Override
  public Integer call() throws IOException {
    RemotePath target = RemotePath.parse(path);
    Duration ttl = Quantity.parseDuration(lifetime);
    if (ttl.isZero()) {
      throw CommandException.usage("--ttl must be positive, because every link expires");
    }
    String secret = password ? terminal().readPassword("Password for the link") : "";
    try (Skerry skerry = new Connections(context()).open(List.of(target))) {
      String resolved = Operands.resolve(skerry.files(), target).path();
      NewLink created = skerry.files().shares().createLink(resolved, ttl, secret, note);
      LinkStatus link = created.link();
      if (json) {
        terminal().json(new Result(created.url(), link));
      } else {
        terminal().line(created.url());
        terminal()
            .note(
                "anybody with this URL%s can read %s until %s; to end that, run: %s"
                    .formatted(
                        password ? " and the password" : "",
                        link.path(),
                        link.expires().truncatedTo(ChronoUnit.SECONDS),
                        ShellCommand.of("skerry share revoke %s", link.id())));
      }
      return ExitCode.DONE;
    }
  }
}
