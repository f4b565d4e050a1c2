package io.skerry.client.admin;

import io.skerry.client.admin.QuorumReport.Server;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One way to recover from the loss of a quorum.
///
/// @param commands shell lines in order; values that are not known appear in capitals
public record RecoveryOption(String action, String dataLoss, List<String> commands) {
  public RecoveryOption {
    commands = List.copyOf(commands);
  }

  /// Returns the options in order of preference.
  ///
  /// @param skerry the command that starts the CLI
  /// @param dev whether `skerry dev` manages the servers
  static List<RecoveryOption> all(QuorumReport report, String skerry, boolean dev) {
    List<Server> survivors =
        report.servers().stream()
            .filter(it -> it.reachable() && it.role() == Role.METADATA)
            .toList();
    return List.of(
        new RecoveryOption(
            "Start the missing metadata servers or repair the network; the cluster resumes by"
                + " itself",
            "none",
            List.of(
                dev
                    ? skerry + " dev start  # or undo dev pause or dev partition"
                    : "sudo systemctl start skerry-metadata  # or skerry-standalone; on each"
                        + " missing server")),
        new RecoveryOption(
            "If they are lost permanently, rebuild the metadata from the surviving disks. First"
                + " make sure that they are stopped and never return: behind a network partition"
                + " they may still be serving clients",
            "changes that reached no survivor, even acknowledged ones, and files stored only on"
                + " lost storage nodes; sessions, locks and tokens become invalid",
            rebuild(survivors, skerry, dev)),
        new RecoveryOption(
            "If a namespace is mirrored to another cluster, promote the mirror",
            "changes after the mirror's recovery point, until a failback",
            List.of(skerry + " -C OTHER_CLUSTER --as admin mirror failover --all")),
        new RecoveryOption(
            "If no metadata disk is usable, restore a backup and continue as in option 2",
            "all changes since the backup",
            List.of(restore(survivors, skerry, "BACKUP_FILE"))));
  }

  private static List<String> rebuild(List<Server> survivors, String skerry, boolean dev) {
    List<String> lines = new ArrayList<>();
    if (survivors.stream().anyMatch(it -> it.dataDir().isEmpty())) {
      lines.add("# " + skerry + " --as admin health fills in the paths");
    }
    for (Server server : survivors) {
      lines.add(
          dev
              ? ShellCommand.of("%s dev kill %s --no-wait", skerry, server.name()).toString()
              : "sudo systemctl disable --now skerry-metadata  # on " + server.name());
    }
    boolean gather = !dev && survivors.size() > 1;
    if (gather) {
      survivors.forEach(it ->
          lines.add(
              "# "
                  + ShellCommand.of("copy %s:%s to ./%s-data", it.name(), dataDir(it), it.name())));
    }
    lines.add(
        ShellCommand.of(
                "%s backup recover --quorum-lost last.skerry --master-key %s %s",
                skerry,
                masterKey(survivors),
                repeat(
                    ShellCommand.of("--from"),
                    survivors.stream().map(it -> gather ? it.name() + "-data" : dataDir(it)),
                    "DATA_DIR"))
            .toString());
    lines.add(restore(survivors, skerry, "last.skerry"));
    for (String name :
        survivors.isEmpty() ? List.of("NAME") : survivors.stream().map(Server::name).toList()) {
      lines.add(
          ShellCommand.of(
                  "%s server metadata --config restored/%s/conf/metadata.yaml", skerry, name)
              + " &"
              + (dev ? "" : "  # on " + name + "; then install it as the service"));
    }
    lines.add("# watch health until the storage nodes have reconnected and verified their chunks");
    lines.add(
        skerry + " --as admin fsck --data  # read the files it lists to see if they are lost");
    lines.add(
        skerry + " --as admin backup finalize-restore  # irreversible; check the files first");
    lines.add(skerry + " health  # shows what remains, such as replacing storage nodes");
    return lines;
  }

  private static String restore(List<Server> survivors, String skerry, String file) {
    Stream<String> servers =
        survivors.stream()
            .map(it ->
                it.name() + '=' + it.address() + '@' + (it.site().isEmpty() ? "SITE" : it.site()));
    return ShellCommand.of(
            "%s backup restore %s --master-key %s --dir restored %s",
            skerry,
            file,
            masterKey(survivors),
            repeat(ShellCommand.of("--metadata"), servers, "NAME=HOST:PORT@SITE"))
        .toString();
  }

  private static List<List<Object>> repeat(
      ShellCommand option, Stream<String> values, String placeholder) {
    List<String> given = values.toList();
    return (given.isEmpty() ? List.of(placeholder) : given)
        .stream().map(it -> List.of(option, it)).toList();
  }

  private static String dataDir(Server server) {
    return server.dataDir().orElse("DATA_DIR");
  }

  private static String masterKey(List<Server> survivors) {
    return survivors.stream()
        .flatMap(it -> it.masterKeyFile().stream())
        .findFirst()
        .orElse("MASTER_KEY");
  }
}
