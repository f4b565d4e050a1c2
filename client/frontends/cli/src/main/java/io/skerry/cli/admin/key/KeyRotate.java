package io.skerry.cli.admin.key;

import io.skerry.cli.admin.namespace.NamespaceShow;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.client.admin.MasterKeyStatus;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.Profile;
import io.skerry.client.error.SkerryException;
import io.skerry.json.Json;
import io.skerry.proto.types.CredentialKind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Replaces a key with a new one.
@Command(
    name = "rotate",
    header = "Rotate a namespace key, the master key, the CA or the MAC secret.",
    description = {
      "Rotation runs online and does not touch file data. New files use the new key immediately."
          + " The servers rewrap existing file keys in the background and then delete the retired"
          + " key.",
      "Before rotating the master key, add the new key to every metadata server (skerry key add),"
          + " and save a copy of the file outside the cluster. No later backup opens without it.",
      "The previous CA or MAC secret remains valid for the overlap period, or until skerry key"
          + " retire. Join and access tokens created before the rotation are then revoked. A device"
          + " that does not connect during the overlap of a CA rotation must join again."
    },
    footer = {
      "  skerry --as admin key rotate /demo",
      "  skerry --as admin key list",
      "  skerry --as admin key rotate --master --saved-key /safe/master.key",
      "  skerry --as admin key rotate --ca",
      "  skerry --as admin key rotate --mac --overlap 1h"
    })
public final class KeyRotate extends Subcommand {
  private static final Duration MAC_OVERLAP = Duration.ofDays(1);
  private static final Duration CA_OVERLAP = Duration.ofDays(7);

  @Parameters(
      paramLabel = "NAMESPACE",
      arity = "0..1",
      description = "Namespace whose key to rotate.")
  private String namespace = "";

  @Option(names = "--master", description = "Activate the most recently added master key.")
  private boolean master;

  @Option(
      names = "--saved-key",
      paramLabel = "FILE",
      description = "With --master: your saved copy of the key file, which must have the new key.")
  private Optional<String> savedKey = Optional.empty();

  @Option(names = "--ca", description = "Replace the certificate authority.")
  private boolean ca;

  @Option(names = "--mac", description = "Replace the secret behind capabilities and tokens.")
  private boolean mac;

  @Option(
      names = "--overlap",
      paramLabel = "DURATION",
      description = "How long the old key remains valid (default: 7d for --ca, 1d for --mac).")
  private Optional<String> overlap = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (Stream.of(!namespace.isEmpty(), master, ca, mac).filter(given -> given).count() != 1) {
      throw CommandException.usage("specify one of a namespace, --master, --ca or --mac");
    }
    if (savedKey.isPresent() && !master) {
      throw CommandException.usage("--saved-key applies only to --master");
    }
    Optional<Duration> period = overlap.map(Quantity::parseDuration);
    if (ca) {
      return AdminRunner.run(context(), cluster -> rotateCa(cluster, period.orElse(CA_OVERLAP)));
    }
    if (mac) {
      return AdminRunner.run(context(), cluster -> rotateMac(cluster, period.orElse(MAC_OVERLAP)));
    }
    if (period.isPresent()) {
      throw CommandException.usage("--overlap does not apply to namespace keys or the master key");
    }

    return master ? AdminRunner.run(context(), this::rotateMaster) : rotateNamespace();
  }

  private void rotateCa(ClusterAdmin cluster, Duration period) throws IOException {
    cluster.keys().rotateCa(period);
    new Connections(context()).local(List.of()).ifPresent(it -> moveIdentities(it.profile()));
    new CaReport(cluster.keys().ca()).print(terminal(), json);
    if (!cluster.credentials().listAll(CredentialKind.WORKLOAD).isEmpty()) {
      terminal()
          .error(
              "warning: SKERRY_WORKLOAD names the previous CA; before the overlap ends, give each"
                  + " workload the new value from: skerry workload show ID");
    }
  }

  /// Connects once as each identity of a local cluster, because `skerry join` cannot replace them.
  private void moveIdentities(Profile profile) {
    for (String name : profile.identities().keySet()) {
      try (Skerry client = Skerry.connect(profile.clientConfig(Optional.of(name)))) {
        client.cluster().whoAmI();
      } catch (SkerryException | ConfigurationException e) {
        terminal().note("skerry: warning: cannot update identity " + name + ": " + e.getMessage());
      }
    }
  }

  private void rotateMac(ClusterAdmin cluster, Duration period) throws IOException {
    MacSecretStatus status = cluster.keys().rotateMac(period);
    printLine(json ? Json.text(status) : KeyList.summary(status));
  }

  private void rotateMaster(ClusterAdmin cluster) throws IOException {
    int before = cluster.keys().master().version();
    MasterKeyStatus rotated =
        savedKey.isPresent()
            ? cluster.keys().rotateMaster(context().localPath(savedKey.get()))
            : cluster.keys().rotateMaster();
    if (rotated.version() == before) {
      throw CommandException.of(
          "the newest master key, %s, is already active; add a new one with: skerry key add FILE"
              .formatted(rotated.name()));
    }
    if (json) {
      terminal().json(rotated);
      return;
    }
    printLine("master key " + rotated.name() + " is now active");
    printLine("next, take a new backup; once the older ones are gone, run on every metadata");
    printLine("server: skerry --as admin key drop FILE");
  }

  private int rotateNamespace() throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          KeyStatus key = cluster.keys().rotate(NamespaceShow.find(cluster, namespace).name());
          printLine(json ? Json.text(key) : KeyList.summary(key));
        });
  }
}
