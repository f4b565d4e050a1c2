package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.HistoryLoss;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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
      "  skerry --as admin namespace set photos sites=berlin=2,paris=2"
    })
public final class NamespaceSet extends Subcommand {
  private static final int KEY_TABLE_WIDTH = 98;

  @Option(names = "--json", description = "Print one JSON object per namespace.")
  private boolean json;

  @Option(
      names = {"-f", "--force"},
      description = "Apply a lower retention or limit even if it deletes trash or history.")
  private boolean force;

  @Parameters(index = "0", paramLabel = "NAME[,NAME]", description = "Namespaces to change.")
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
      for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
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
    Map<String, String> texts = new LinkedHashMap<>();
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      if (parts.length != 2) {
        throw CommandException.usage("expected KEY=VALUE, not \"" + assignment + '"');
      }
      if (texts.put(parts[0], parts[1]) != null) {
        throw CommandException.usage("duplicate key \"" + parts[0] + '"');
      }
    }
    NamespaceSettings changes = parse(texts);
    return AdminRunner.run(context(), List.of(), skerry -> apply(skerry, changes));
  }

  /// Parses settings, reporting an invalid one as a usage error.
  static NamespaceSettings parse(Map<String, String> texts) {
    try {
      return NamespaceSettings.parse(texts);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private void apply(Skerry skerry, NamespaceSettings changes) throws IOException {
    ClusterAdmin cluster = skerry.cluster();
    Map<String, NamespaceStatus> before = new LinkedHashMap<>();
    for (String name : names.split(",", -1)) {
      NamespaceStatus found = NamespaceShow.find(cluster, name);
      List<HistoryLoss> losses =
          force ? List.of() : HistoryLoss.predict(skerry.files(), found, changes);
      if (!losses.isEmpty()) {
        throw CommandException.of("/" + found.name() + ": " + refusal(losses.getFirst()));
      }
      before.put(found.name(), found);
    }
    cluster.updateNamespace(List.copyOf(before.keySet()), changes);
    for (NamespaceStatus after : cluster.namespaces()) {
      NamespaceStatus previous = before.get(after.name());
      if (previous != null) {
        print(previous, after, changes);
      } else if (!json && before.values().stream().anyMatch(it -> sharesNewVoters(it, after))) {
        printLine("/" + after.name() + ": " + assignment(after, NamespaceSetting.VOTERS));
      }
    }
  }

  private static String refusal(HistoryLoss loss) {
    return switch (loss) {
      case TRASH_ENTRIES ->
          "this change can permanently delete files in the trash; restore them first, or use"
              + " --force";
      case SCHEDULED_SNAPSHOTS ->
          "this change deletes scheduled snapshots; rename those to keep, or use --force";
      case FILE_VERSIONS -> "this change can permanently delete file versions; use --force";
    };
  }

  private static boolean sharesNewVoters(NamespaceStatus before, NamespaceStatus other) {
    return before.metadataGroup() == other.metadataGroup()
        && differs(before, other, NamespaceSetting.VOTERS);
  }

  /// Prints the requested settings and any others that changed as a result.
  private void print(NamespaceStatus before, NamespaceStatus after, NamespaceSettings requested) {
    if (json) {
      terminal().json(after);
      return;
    }
    String values =
        NamespaceSetting.all().stream()
            .filter(it -> requested.contains(it) || differs(before, after, it))
            .map(it -> assignment(after, it))
            .collect(Collectors.joining(" "));
    printLine("/" + after.name() + ": " + values);
    if (requested.contains(NamespaceSetting.ASYNC_SITES)) {
      after.asyncSiteStatus().stream()
          .flatMap(site -> site.warnings().stream())
          .map(HealthNotice::line)
          .forEach(warning -> printLine("warning: " + warning));
    }
    if (differs(before, after, NamespaceSetting.SITES)) {
      printLine(
          "data moves in the background; see: "
              + ShellCommand.of("skerry namespace show %s", after.name()));
      printLine("if you have backups, take a new one afterward: they refer to the old sites");
      int replicas = after.get(NamespaceSetting.REPLICAS);
      if (replicas < before.get(NamespaceSetting.REPLICAS)) {
        printLine("warning: these sites add up to fewer replicas than before: " + replicas);
      }
      if (!after.mirrorRoles().isEmpty() && !after.get(NamespaceSetting.SITES).isUnconstrained()) {
        printLine("warning: the constraint does not apply to mirrors; see: skerry mirror status");
      }
    } else if (differs(before, after, NamespaceSetting.REPLICAS)) {
      printLine(
          "existing data changes in the background; see: "
              + ShellCommand.of("skerry namespace show %s", after.name()));
    }
  }

  private static boolean differs(
      NamespaceStatus a, NamespaceStatus b, NamespaceSetting<?> setting) {
    return !a.get(setting).equals(b.get(setting));
  }

  private static String assignment(NamespaceStatus namespace, NamespaceSetting<?> setting) {
    return setting.name() + '=' + namespace.settings().text(setting);
  }
}
