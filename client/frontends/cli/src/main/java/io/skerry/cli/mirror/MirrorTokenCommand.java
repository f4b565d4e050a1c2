package io.skerry.cli.mirror;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Issues a pairing token.
@Command(
    name = "token",
    header = "Create one-time tokens that pair namespaces with another cluster.",
    description =
        "Run this at the cluster that accepts connections. Prints one token per namespace, and"
            + " creates missing namespaces. A token's holder can read and change all files"
            + " in its namespace and, with --all, mirror the namespaces that are created later.",
    footer = {"  skerry mirror token data >token", "  skerry mirror token --all >token"})
final class MirrorTokenCommand extends Subcommand {

  private record Result(String token, String namespace, Duration ttl) {}

  @Option(names = "--ttl", paramLabel = "DURATION", description = "Token lifetime (default: 1h).")
  private Optional<String> ttl = Optional.empty();

  @Mixin private SiteNameOption siteName = new SiteNameOption();

  @Option(names = "--json", description = "Print JSON; an array with --all or several namespaces.")
  private boolean json;

  @Option(names = "--all", description = "Include every namespace of this cluster, and later ones.")
  private boolean all;

  @Option(
      names = "--replace",
      description = "Delete each namespace's link to a partner that is permanently lost.")
  private boolean replace;

  @Parameters(paramLabel = "NAMESPACE", description = "Names of namespaces in this cluster.")
  private List<String> operands = List.of();

  @Override
  public Integer call() throws IOException {
    Set<String> names = new LinkedHashSet<>(operands.stream().map(Namespaces::name).toList());
    Duration lifetime = Quantity.parseDuration(ttl.orElse("1h"));
    if (!lifetime.isPositive()) {
      throw CommandException.usage("--ttl must be at least 1s");
    } else if (names.isEmpty() && !all) {
      throw CommandException.usage("specify namespaces or --all");
    }
    return AdminRunner.run(
        context(),
        cluster -> {
          var _ = siteName.apply(cluster, terminal());
          if (all) {
            cluster.namespaces().forEach(it -> names.add(it.name()));
          }
          if (replace) {
            for (MirrorLink link : MirrorPairing.deleteLostLinks(cluster.mirrors(), names)) {
              terminal().note("deleted mirror " + link.name() + " to " + link.peer().siteName());
            }
          }
          List<Result> results = new ArrayList<>();
          for (String name : names) {
            Namespaces.createIfMissing(cluster, name, terminal());
            String token =
                all
                    ? cluster.mirrors().createTokenForAll(name, lifetime)
                    : cluster.mirrors().createToken(name, lifetime);
            results.add(new Result(token, name, lifetime));
          }
          print(results, lifetime);
        });
  }

  private void print(List<Result> results, Duration lifetime) {
    boolean several = all || results.size() > 1;
    if (results.isEmpty()) {
      throw CommandException.of("this cluster has no namespaces; name those to create");
    } else if (json) {
      terminal().json(several ? results : results.getFirst());
    } else {
      results.forEach(it -> terminal().step(it.token()));
      terminal()
          .note(
              "within %s, run at the other cluster: %s, with --pull if this is the primary"
                  .formatted(
                      Quantity.formatDuration(lifetime),
                      ShellCommand.of(
                          "skerry mirror create %s --token-file FILE",
                          several ? ShellCommand.of("--all") : results.getFirst().namespace())));
    }
  }
}
