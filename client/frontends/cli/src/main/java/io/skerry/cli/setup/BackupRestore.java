package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.proto.types.ShellCommand;
import io.skerry.provision.join.NewCluster;
import io.skerry.provision.join.RegisteredIdentity;
import io.skerry.provision.launch.BackupDescription;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.provision.launch.StoreBackupSource;
import io.skerry.provision.launch.StoreRestoreListener;
import io.skerry.provision.local.LocalDirectories;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.StandaloneDirectory;
import io.skerry.provision.local.StandaloneRestore;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates the directory of a standalone server, or those of new metadata servers, from a backup.
@NeedsLinux
@Command(
    name = "restore",
    header = "Create a server or cluster from a backup.",
    description = {
      "With the URL of a store, DIR becomes a standalone server with all files, history and users."
          + " It has the original's address, so existing devices reconnect. Files are readable as"
          + " soon as it starts. It only reads the store until you run skerry backup"
          + " finalize-restore, so you can rehearse while the original is running.",
      "With --metadata, the command creates the metadata servers of a cluster instead. Copy"
          + " DIR/NAME and DIR/keys to each server's machine, as for skerry init. A backup from a"
          + " store then needs new storage nodes and workers. A backup FILE holds only metadata and"
          + " needs the original storage nodes; first permanently stop the old metadata servers."
    },
    footer = {
      "  skerry backup restore file:/mnt/nas/skerry --master-key /safe/master.key --dir new",
      "  skerry backup restore s3://acme/skerry --master-key /safe/master.key --dir rehearsal \\",
      "         --credentials read-only.ini --host localhost --port 0",
      "  skerry backup restore monday.skerry --master-key /safe/master.key --dir new \\",
      "         --metadata m1=10.0.0.1@a --metadata m2=10.0.0.2@a --metadata m3=10.0.1.1@b"
    })
public final class BackupRestore extends Subcommand {
  private static final Pattern URL = Pattern.compile("(?s)(file:|s3:|[a-z0-9]+://).*");

  @Parameters(
      paramLabel = "URL|FILE",
      description = "The store, as s3://BUCKET/PREFIX or file:/DIRECTORY, or a backup file.")
  private String backup = "";

  @Option(
      names = "--master-key",
      paramLabel = "FILE",
      required = true,
      description = "Your saved copy of the master key file.")
  private String masterKey = "";

  @Option(names = "--dir", paramLabel = "DIR", description = "Output directory (default: skerry).")
  private String directory = "skerry";

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "The backup in the store to restore (default: the newest).")
  private Optional<Long> id = Optional.empty();

  @Option(names = "--endpoint", paramLabel = "URL", description = "S3 server (default: AWS).")
  private Optional<String> endpoint = Optional.empty();

  @Option(names = "--region", paramLabel = "REGION", description = "S3 region.")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--credentials",
      paramLabel = "FILE",
      description =
          "S3 credentials in the format of ~/.aws/credentials, which are copied to DIR"
              + " (default: the command and the servers use their environment).")
  private Optional<String> credentials = Optional.empty();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Name or IP address of the standalone server (default: the original's).")
  private Optional<String> host = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Its first port (default: the original's; 0 selects free ports).")
  private Optional<Integer> port = Optional.empty();

  @Option(
      names = "--metadata",
      paramLabel = "NAME=HOST[:PORT][@SITE]",
      description = "A metadata server of a cluster, as for skerry init; repeat for each.")
  private List<String> metadata = List.of();

  @Option(
      names = "--tie-breaker",
      paramLabel = "NAME=HOST[:PORT]@SITE",
      description = "The tie-breaker of a stretched cluster, as for skerry init.")
  private Optional<String> tieBreaker = Optional.empty();

  @Override
  public Integer call() throws IOException {
    if (metadata.isEmpty() && tieBreaker.isPresent()) {
      throw CommandException.usage("--tie-breaker needs --metadata for the other servers");
    }
    if (!metadata.isEmpty() && (host.isPresent() || port.isPresent())) {
      throw CommandException.usage("--host and --port cannot be combined with --metadata");
    }
    if (!URL.matcher(backup).matches()) {
      restoreFile();
    } else if (metadata.isEmpty()) {
      restoreStandalone();
    } else {
      restoreCluster();
    }
    return ExitCode.DONE;
  }

  private void restoreFile() throws IOException {
    Path file = context().localPath(backup);
    if (Files.isDirectory(file)) {
      throw CommandException.usage(
          backup + " is a directory; if it is a store, specify file:" + file.normalize());
    }
    if (backup.endsWith("/")) {
      throw CommandException.of(file + ": not a readable file");
    }
    if (Stream.of(id, endpoint, region, credentials).anyMatch(Optional::isPresent)) {
      throw CommandException.usage(
          "--backup, --endpoint, --region and --credentials need the URL of a store");
    }
    if (metadata.isEmpty()) {
      throw CommandException.usage(
          "a backup file holds only metadata; specify the new metadata servers with --metadata,"
              + " or the URL of a store");
    }
    NewCluster cluster = newCluster();
    RegisteredIdentity admin = cluster.restore(file, context().localPath(masterKey));
    printRestored(cluster.dir());
    InitialServers.printNextSteps(terminal(), cluster, admin);
  }

  private void restoreStandalone() throws IOException {
    var options = new StandaloneDirectory.Options(host, port, context().globals().site(), false);
    LocalLayout layout =
        new LocalDirectories(context().processEnvironment(), new Progress()::warning)
            .selectToStart(Optional.of(context().localPath(directory)));
    StandaloneRestore.Result result =
        new StandaloneRestore(new MetadataTool(context().serverJvm()), layout, options)
            .run(source(), new Progress());
    printRestored(layout.dir());
    printLine(
        "the server's address is "
            + result.address()
            + (result.moved()
                ? "; existing devices use it only if you change \"servers\" in their config.yaml"
                : ", as before; existing devices will reconnect"));
    printLine(
        "next, start it: "
            + ShellCommand.of("%s server standalone --dir %s", context().command(), layout.dir()));
    printFinalSteps(layout.dir());
  }

  private void restoreCluster() throws IOException {
    NewCluster cluster = newCluster();
    Path admin = cluster.restore(source(), new Progress());
    printRestored(cluster.dir());
    InitialServers.printStartCommands(terminal(), cluster);
    printLine("then join storage nodes and workers under new names; the old ones were removed");
    printFinalSteps(admin);
  }

  private NewCluster newCluster() {
    return InitialServers.cluster(
        context(), directory, InitialServers.servers(metadata, tieBreaker));
  }

  private StoreBackupSource source() {
    return new StoreBackupSource(
        backup,
        endpoint,
        region,
        context().globals().cluster(),
        id,
        context().localPath(masterKey),
        credentials.map(context()::localPath));
  }

  private void printRestored(Path dir) {
    printLine("restored the backup in " + dir);
    printLine("withdrawn access stays withdrawn if a store has the withdrawal log; otherwise only");
    printLine("administrators have access until one of them runs: skerry user review");
    printLine("all join tokens and access tokens are invalid, as are newer devices and S3 keys");
  }

  private void printFinalSteps(Path admin) {
    printLine("check the files after: " + ShellCommand.export("SKERRY_DIR", admin));
    printLine(
        "unless this is a rehearsal, then resume backups with: "
            + context().command()
            + " backup finalize-restore");
  }

  /// Prints the progress of a restore from a store.
  private final class Progress implements StoreRestoreListener {
    @Override
    public void started(BackupDescription found) {
      terminal()
          .step(
              "restoring backup %d of cluster %s, taken at %s"
                  .formatted(
                      found.id(),
                      found.cluster(),
                      found.created().truncatedTo(ChronoUnit.SECONDS)));
      if (!found.otherIds().isEmpty()) {
        terminal()
            .step(
                "other values for --backup: "
                    + found.otherIds().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ")));
      }
    }

    @Override
    public void warning(String line) {
      terminal().error("warning: " + line);
    }
  }
}
