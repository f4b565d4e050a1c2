package io.skerry.cli.admin.key;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.json.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Ends the overlap period of a rotation.
@Command(
    name = "retire",
    header = "End the overlap period of a rotation, so that the old key is refused.",
    description = {
      "With --ca, fails if a server or your own identity has no certificate from the new CA yet."
          + " Other devices that have not connected since the rotation must join again, and earlier"
          + " tokens are revoked. Check skerry key list first.",
      "With --mac, waits until clients have renewed the handles of their open files, about a minute"
          + " after the rotation. The retirement continues if this command is interrupted. It"
          + " revokes all join and access tokens created before the rotation."
    },
    footer = {"  skerry --as admin key retire --ca", "  skerry --as admin key retire --mac"})
public final class KeyRetire extends Subcommand {

  @Option(names = "--ca", description = "Retire the previous certificate authority.")
  private boolean ca;

  @Option(names = "--mac", description = "Retire the previous MAC secret.")
  private boolean mac;

  @Option(names = "--force", description = "Retire the key now, even if it is still in use.")
  private boolean force;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  private String shown = "";

  @Override
  public Integer call() throws IOException {
    if (ca == mac) {
      throw CommandException.usage("specify either --ca or --mac");
    }
    return AdminRunner.run(context(), ca ? this::retireCa : this::retireMac);
  }

  private void retireCa(ClusterAdmin cluster) throws IOException {
    new CaReport(cluster.keys().retireCa(force)).print(terminal(), json);
  }

  private void retireMac(ClusterAdmin cluster) throws IOException {
    MacSecretStatus status =
        cluster.keys().awaitMacRetirement(cluster.keys().retireMac(force), this::printProgress);
    printLine(json ? Json.text(status) : KeyList.summary(status));
  }

  private void printProgress(MacSecretStatus status) {
    if (!json && !shown.equals(KeyList.summary(status))) {
      shown = KeyList.summary(status);
      printLine(shown);
    }
  }
}
