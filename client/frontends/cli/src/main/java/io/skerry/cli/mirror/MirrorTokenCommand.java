package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Issues a pairing token.
@Command(
    name = "token",
    header = "Create a one-time token that pairs a namespace with another cluster.",
    description =
        "Run this at the cluster that accepts connections. Creates the namespace if it is"
            + " missing. The holder of the token can read and change all files in the namespace.",
    footer = {"  skerry mirror token data >token"})
final class MirrorTokenCommand extends Subcommand {

  private record Result(String token, String namespace, Duration ttl) {}

  @Option(names = "--ttl", paramLabel = "DURATION", description = "Token lifetime (default: 1h).")
  private Optional<String> ttl = Optional.empty();

  @Mixin private SiteNameOption siteName = new SiteNameOption();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace in this cluster.")
  private String operand = "";

  @Override
  public Integer call() throws IOException {

    String namespace = Namespaces.name(operand);
    Duration lifetime = Quantity.parseDuration(ttl.orElse("1h"));
    if (!lifetime.isPositive()) {
      throw CommandException.usage("--ttl must be at least 1s");
    }
    return AdminRunner.run(
        context(),
        cluster -> {
          siteName.apply(cluster, terminal());
          Namespaces.createIfMissing(cluster, namespace, terminal());
          String token = cluster.mirrors().createToken(namespace, lifetime);
          if (json) {
            terminal().json(new Result(token, namespace, lifetime));
          } else {
            terminal().step(token);
            terminal()
                .note(
                    "within %s, run at the other cluster: skerry mirror create %s --token-file FILE"
                        .formatted(Quantity.formatDuration(lifetime), namespace));
          }
        });
  }
}
