package io.skerry.cli.admin.key;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.client.admin.CaStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.KeyStatus;
import io.skerry.client.admin.MacSecretStatus;
import io.skerry.client.admin.MasterKeyStatus;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the keys of namespaces.
@Command(
    name = "list",
    header = "List key versions and rotation progress.",
    footer = {"  skerry --as admin key list", "  skerry --as admin key list --json"})
public final class KeyList extends AdminCommand {

  private record Listing(
      List<KeyStatus> namespaces, MasterKeyStatus master, MacSecretStatus mac, CaStatus ca) {}

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<KeyStatus> keys = cluster.keys().list();
    MasterKeyStatus master = cluster.keys().master();
    MacSecretStatus mac = cluster.keys().mac();
    CaReport ca = new CaReport(cluster.keys().ca());
    if (json) {

      terminal().json(new Listing(keys, master, mac, ca.ca()));
      return;
    }
    Table table = new Table("NAMESPACE", "KEY VERSION", "STATE");
    keys.forEach(key -> table.row('/' + key.namespace(), key.version(), state(key)));
    table.print(terminal());
    String since = master.since().map(time -> ", since " + time).orElse("");
    printLine("master key: " + master.name() + ", version " + master.version() + since);
    printLine(summary(mac));
    ca.print(terminal(), false);
  }

  static String summary(MacSecretStatus mac) {
    String state =
        mac.retiresAt()
            .map(time -> "previous version accepted until " + time.truncatedTo(ChronoUnit.SECONDS))
            .orElse(mac.rotating() ? "being distributed to the servers" : "active");
    String tokens = mac.oldTokens() == 0 ? "" : "; tokens to be revoked: " + mac.oldTokens();
    return "MAC secret: version " + mac.version() + ", " + state + tokens;
  }

  static String summary(KeyStatus key) {
    return "/%s: key version %d, %s".formatted(key.namespace(), key.version(), state(key));
  }

  private static String state(KeyStatus key) {
    return wrappingState(key)
        + key.reencryption().map(it -> "; " + ReencryptionOutput.summary(it)).orElse("");
  }

  private static String wrappingState(KeyStatus key) {
    return key.erased()
        ? "erased"
        : key.retiredVersions() == 0
            ? "active"
            : "active, %d%% of file keys rewrapped".formatted(key.percent());
  }
}
