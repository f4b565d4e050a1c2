package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Replaces a key with a new one.
@Command(
    name = "rotate",
    header = "Rotate a namespace key, the master key or the MAC secret.",
    description = {
      "Rotation runs online and does not touch file data. New files use the new key immediately."
          + " The servers rewrap existing file keys in the background and then delete the retired"
          + " key.",
      "Before rotating the master key, add the new key to every metadata server (skerry key add).",
      "The previous MAC secret remains valid for the overlap period, or until skerry key retire."
          + " Join and access tokens created before the rotation are then revoked."
    },
    footer = {
      "  skerry --as admin key rotate /demo",
      "  skerry --as admin key list",
      "  skerry --as admin key rotate --master",
      "  skerry --as admin key rotate --mac --overlap 1h"
    })
public final class KeyRotate extends Subcommand {
  private static final Duration MAC_OVERLAP = Duration.ofDays(1);

  @Parameters(
      paramLabel = "NAMESPACE",
      arity = "0..1",
      description = "Namespace whose key to rotate.")
  private String namespace = "";

  @Option(names = "--master", description = "Activate the most recently added master key.")
  private boolean master;

  @Option(names = "--mac", description = "Replace the secret behind capabilities and tokens.")
  private boolean mac;

  @Option(
      names = "--overlap",
      paramLabel = "DURATION",
      description = "How long the old key remains valid (default: 1d for --mac).")
  private Optional<String> overlap = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (Stream.of(!namespace.isEmpty(), master, mac).filter(given -> given).count() != 1) {
      throw CommandException.usage("specify one of a namespace, --master or --mac");
    }
    Optional<Duration> period = overlap.map(Quantity::parseDuration);
    if (mac) {
      return AdminRunner.run(context(), cluster -> rotateMac(cluster, period.orElse(MAC_OVERLAP)));
    }
    if (period.isPresent()) {
      throw CommandException.usage("--overlap does not apply to namespace keys or the master key");
    }

    return master ? AdminRunner.run(context(), this::rotateMaster) : rotateNamespace();
  }

  private void rotateMac(ClusterAdmin cluster, Duration period) throws IOException {
    MacSecretStatus status = cluster.keys().rotateMac(period);
    printLine(json ? Json.text(KeyList.json(status)) : KeyList.summary(status));
  }

  private void rotateMaster(ClusterAdmin cluster) throws IOException {
    int before = cluster.keys().master().version();
    MasterKeyStatus rotated = cluster.keys().rotateMaster();
    if (rotated.version() == before) {
      throw CommandException.of(
          "the newest master key, %s, is already active; add a new one with: skerry key add FILE"
              .formatted(rotated.name()));
    }
    if (json) {
      terminal().json(KeyList.json(rotated));
      return;
    }
    printLine("master key " + rotated.name() + " is now active");
    printLine("next, run on every metadata server: skerry --as admin key drop FILE");
  }

  private int rotateNamespace() throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          KeyStatus key = cluster.keys().rotate(NamespaceShow.find(cluster, namespace).name());
          printLine(json ? Json.text(KeyList.json(key)) : KeyList.summary(key));
        });
  }
}
