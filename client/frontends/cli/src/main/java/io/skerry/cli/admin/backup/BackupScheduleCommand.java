package io.skerry.cli.admin.backup;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.BackupSchedule;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.StoreSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shows or changes the backup schedule.
@Command(
    name = "schedule",
    header = "Show or change the schedule of automatic backups.",
    description =
        "Each backup contains all metadata and file data, and goes to the store that --store names."
            + " Old backups are deleted only after a newer one is complete.",
    footer = {
      "  skerry --as admin backup schedule --store cold",
      "  skerry --as admin backup schedule --every 6h --keep 28",
      "  skerry --as admin backup schedule --off"
    })
public final class BackupScheduleCommand extends Subcommand {
  @Option(names = "--store", paramLabel = "NAME", description = "Store to back up to.")
  private Optional<String> store = Optional.empty();

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description = "Interval, from 1m to 31d (initially 1d).")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description = "Number of backups to keep, from 1 to 90 (initially 7).")
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--metadata-only",
      description = "Save no file data, and write to the backupDir of the leading metadata server.")
  private boolean metadataOnly;

  @Option(names = "--off", description = "Stop taking backups, and keep the existing ones.")
  private boolean off;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Optional<Duration> interval = every.map(Quantity::parseDuration);
    boolean change = interval.isPresent() || keep.isPresent() || store.isPresent() || metadataOnly;
    if (off && change) {
      throw CommandException.usage("--off cannot be combined with other changes");
    }
    if (metadataOnly && store.isPresent()) {
      throw CommandException.usage("--metadata-only and --store cannot be combined");
    }
    if (store.filter(String::isEmpty).isPresent()) {
      throw CommandException.usage("--store needs a name; see: skerry store list");
    }
    if (interval.filter(it -> it.toMinutes() < 1).isPresent()) {
      throw CommandException.usage("--every must be at least 1m");
    }
    return AdminRunner.run(
        context(),
        cluster -> {
          Backups backups = cluster.backups();
          if (off) {
            backups.setSchedule(BackupSchedule.OFF);
            terminal().note("existing backups retain data until you run: skerry backup release ID");
          } else if (metadataOnly) {
            BackupSchedule next = backups.schedule().with(interval, keep, store);
            backups.setMetadataSchedule(next.every(), next.keep());
          } else if (change) {
            backups.setSchedule(changed(cluster, interval));
          }
          BackupSchedule schedule = backups.schedule();
          print(schedule);
          if (!json) {
            explain(cluster, schedule, change);
          }
        });
  }

  private BackupSchedule changed(ClusterAdmin cluster, Optional<Duration> interval)
      throws IOException {
    BackupSchedule next = cluster.backups().schedule().with(interval, keep, store);
    if (next.store().isEmpty()) {
      List<StoreSummary> stores = cluster.stores().list();
      throw CommandException.of(
          "without a store, backups would contain no file data; "
              + (stores.isEmpty() ? "run skerry store add NAME URL, and then " : "")
              + "add --store "
              + (stores.size() == 1 ? stores.getFirst().name() : "NAME")
              + ", or --metadata-only if that is what you want");
    }
    return next;
  }

  private void explain(ClusterAdmin cluster, BackupSchedule schedule, boolean changed)
      throws IOException {
    if (changed && schedule.store().isPresent()) {
      terminal().note("backups run in the background; see: skerry backup list");
      BackupOutput.noteRestore(terminal(), cluster.stores().get(schedule.store().get()));
      return;
    }
    if (schedule.store().isEmpty() && !schedule.equals(BackupSchedule.OFF)) {
      terminal()
          .note(
              "these backups contain no file data; unless backupDir is on other storage, they are"
                  + " also lost with their metadata server");
    }
    BackupOutput.noteProtection(terminal(), cluster);
  }

  private void print(BackupSchedule schedule) {
    boolean enabled = !schedule.equals(BackupSchedule.OFF);
    if (json) {
      terminal().json(schedule);
    } else if (enabled) {
      printLine(
          "scheduled backups: every %s, keeping %d%s"
              .formatted(
                  Quantity.formatDuration(schedule.every()),
                  schedule.keep(),
                  schedule.store().map(it -> ", in store " + it).orElse(", metadata only")));
    } else {
      printLine("scheduled backups: off");
    }
  }
}
