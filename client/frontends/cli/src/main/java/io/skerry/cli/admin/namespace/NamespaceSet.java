package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.VersionPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes the settings listed in [NamespaceSetting].
@Command(
    name = "set",
    header = "Change settings of a namespace.",
    modelTransformer = NamespaceSet.KeyTable.class,
    footer = {
      "  skerry --as admin namespace set demo trash=90d quota-bytes=500G",
      "  skerry --as admin namespace set demo erasure-coding=rs-4-2 erasure-coding-after=1d",
      "  skerry --as admin namespace set photos,scans sites=berlin=2,paris=1"
    })
public final class NamespaceSet extends Subcommand {
  private static final int KEY_TABLE_WIDTH = 98;

  @Option(names = "--json", description = "Print one JSON object per namespace.")
  private boolean json;

  @Option(
      names = {"-f", "--force"},
      description = "Apply a lower retention or limit even if it deletes trash or history.")
  private boolean force;

  @Parameters(
      index = "0",
      paramLabel = "NAME[,NAME]",
      description =
          "Namespaces to change. Those that share placement groups must change replicas or sites"
              + " together.")
  private String names = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      description = "The settings to change. Either all are applied or none.")
  private List<String> assignments = new ArrayList<>();

  /// Adds the table of keys to the help text.
  static final class KeyTable implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec spec) {
      Map<String, String> keys = new LinkedHashMap<>();
      for (NamespaceSetting setting : NamespaceSetting.values()) {
        keys.put(setting.usage(), setting.description());
      }
      spec.usageMessage().width(KEY_TABLE_WIDTH);
      String table = spec.commandLine().getHelp().createTextTable(keys).toString();
      spec.usageMessage().description("%nKeys:", table);
      return spec;
    }
  }

  @Override
  public Integer call() throws IOException {
    Set<NamespaceSetting> settings = EnumSet.noneOf(NamespaceSetting.class);
    NamespaceUpdate.Builder update = NamespaceUpdate.builder();
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      if (parts.length != 2) {
        throw CommandException.usage("expected KEY=VALUE, not \"" + assignment + '"');
      }
      NamespaceSetting setting = NamespaceSetting.ofKey(parts[0]);
      if (!settings.add(setting)) {
        throw CommandException.usage("duplicate key \"" + setting.key() + '"');
      }
      setting.parse(update, parts[1]);
    }
    return AdminRunner.run(context(), List.of(), skerry -> apply(skerry, update.build(), settings));
  }

  private void apply(Skerry skerry, NamespaceUpdate update, Set<NamespaceSetting> settings)
      throws IOException {
    ClusterAdmin cluster = skerry.cluster();
    Map<String, NamespaceStatus> before = new LinkedHashMap<>();
    for (String name : names.split(",", -1)) {
      NamespaceStatus found = NamespaceShow.find(cluster, name);
      if (!force && mayPurgeTrash(skerry.files(), found, update)) {
        throw CommandException.of(
            "/"
                + found.name()
                + ": this change can permanently delete files in the trash; restore them first, or"
                + " use --force");
      }
      if (!force && deletesSnapshots(skerry.files(), found, update)) {
        throw CommandException.of(
            "/"
                + found.name()
                + ": this change deletes scheduled snapshots; rename those to keep, or use"
                + " --force");
      }
      if (!force && mayDeleteVersions(found, update)) {
        throw CommandException.of(
            "/" + found.name() + ": this change can permanently delete file versions; use --force");
      }
      before.put(found.name(), found);
    }
    cluster.updateNamespace(List.copyOf(before.keySet()), update);
    for (NamespaceStatus after : cluster.namespaces()) {
      NamespaceStatus previous = before.get(after.name());
      if (previous != null) {
        print(previous, after, settings);
      } else if (!json && before.values().stream().anyMatch(it -> sharesNewVoters(it, after))) {
        print(after, after, Set.of(NamespaceSetting.VOTERS));
      }
    }
  }

  private static boolean sharesNewVoters(NamespaceStatus before, NamespaceStatus other) {
    return before.metadataGroup() == other.metadataGroup()
        && !before.voters().equals(other.voters());
  }

  /// Prints the requested settings and any others that changed as a result.
  private void print(
      NamespaceStatus before, NamespaceStatus after, Set<NamespaceSetting> requested) {
    if (json) {
      terminal().json(NamespaceList.json(after));
      return;
    }
    String values =
        Stream.of(NamespaceSetting.values())
            .filter(it -> requested.contains(it) || !it.format(before).equals(it.format(after)))
            .map(it -> it.key() + '=' + it.format(after))
            .collect(Collectors.joining(" "));
    printLine("/" + after.name() + ": " + values);
    if (requested.contains(NamespaceSetting.ASYNC_SITES)) {
      after.asyncSiteStatus().stream()
          .flatMap(site -> site.warnings().stream())
          .forEach(warning -> printLine("warning: " + warning));
    }
    if (!before.sites().equals(after.sites())) {
      printLine("data moves in the background; see: skerry health");
      printLine("take a new backup: existing backups refer to the old sites");
    } else if (before.replicas() != after.replicas()) {
      printLine("existing data is copied in the background; see: skerry health");
    }
  }

  private static boolean deletesSnapshots(
      FileSystem files, NamespaceStatus namespace, NamespaceUpdate update) throws IOException {
    HistoryPolicy current = namespace.history();
    Map<String, Integer> lowered = new LinkedHashMap<>();
    update
        .snapshotsHourly()
        .filter(n -> n < current.hourly())
        .ifPresent(n -> lowered.put("hourly", n));
    update
        .snapshotsDaily()
        .filter(n -> n < current.daily())
        .ifPresent(n -> lowered.put("daily", n));
    update
        .snapshotsWeekly()
        .filter(n -> n < current.weekly())
        .ifPresent(n -> lowered.put("weekly", n));
    if (lowered.isEmpty()) {
      return false;
    }
    List<String> schedules =
        files.snapshots().list(namespace.name()).stream()
            .flatMap(it -> it.schedule().stream())
            .toList();
    return lowered.entrySet().stream()
        .anyMatch(it -> Collections.frequency(schedules, it.getKey()) > it.getValue());
  }

  private static boolean mayDeleteVersions(NamespaceStatus namespace, NamespaceUpdate update) {
    VersionPolicy policy = namespace.versions();
    Duration age = update.versionsMaxAge().orElse(Duration.ZERO);
    HistoryPolicy limits =
        new HistoryPolicy(
            0, 0, 0, update.historyMaxBytes().orElse(0L), update.historyMaxRows().orElse(0L));
    return policy.isEnabled()
        && namespace.historyRows() > 0
        && (update.versions().orElse(policy.count()) < policy.count()
            || (!age.isZero()
                && (policy.maxAgeSeconds() == 0 || age.toSeconds() < policy.maxAgeSeconds()))
            || limits.isExceededBy(namespace.historyBytes(), namespace.historyRows()));
  }

  private static boolean mayPurgeTrash(
      FileSystem files, NamespaceStatus namespace, NamespaceUpdate update) throws IOException {
    if (namespace.trashSeconds() == 0) {
      return false;
    }
    boolean purges =
        update.trash().filter(it -> it.toSeconds() < namespace.trashSeconds()).isPresent();
    if (update.quotaBytes().isPresent() || update.quotaInodes().isPresent()) {
      SpaceStatus space = files.space(namespace.name());
      purges |=
          startsEviction(update.quotaBytes().orElse(0L), space.quotaBytes(), space.contentBytes());
      purges |=
          startsEviction(update.quotaInodes().orElse(0L), space.quotaInodes(), space.inodes());
    }
    return purges && files.trash().list("/" + namespace.name()).iterator().hasNext();
  }

  /// The servers evict from the trash once less than a sixteenth of a quota is left.
  private static boolean startsEviction(long limit, long previousLimit, long used) {
    boolean lowered = limit != 0 && (previousLimit == 0 || limit < previousLimit);
    return lowered && used > limit - limit / 16;
  }
}
