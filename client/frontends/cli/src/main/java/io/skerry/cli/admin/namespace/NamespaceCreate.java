package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.json.Json;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Creates a namespace.
@Command(
    name = "create",
    header = "Create a namespace.",
    modelTransformer = NamespaceCreate.SettingOptions.class,
    description = {
      "The namespace is private to its owner until \"share add\" or \"namespace grant\" gives",
      "others access. By default, it has one replica per storage node, up to three."
    },
    footer = {
      "  skerry --as admin namespace create photos --owner alice",
      "  skerry --as admin namespace create scratch --owner alice --replicas 2 --min-replicas 1",
      "  skerry --as admin namespace create films --owner alice --compression none",
      "  skerry --as admin namespace create lake --owner alice --dedicated-group",
      "  skerry --as admin namespace create patients --owner alice --sites berlin=2,paris=2",
      "  skerry --as admin namespace create builds --sites berlin=3,paris=1 --async-sites paris"
    })
public final class NamespaceCreate extends Subcommand {
  @Option(
      names = "--owner",
      paramLabel = "USER",
      description = "Owner (default: the current user).")
  private String owner = "";

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Owning user group (default: the owner's primary group).")
  private String group = "";

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "Octal mode of the root directory (default: 755, but every writer can add entries).")
  private String mode = "0";

  @Option(
      names = "--dedicated-group",
      description =
          "Create a metadata group (Raft group) for this namespace only. Cannot be changed later.")
  private boolean dedicatedGroup;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Spec private CommandSpec command = CommandSpec.create();

  /// Adds an option for each setting.
  static final class SettingOptions implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec spec) {
      for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
        spec.addOption(
            OptionSpec.builder("--" + setting.name())
                .type(String.class)
                .paramLabel(setting.syntax())
                .description(setting.description() + " Default: " + setting.defaultText() + ".")
                .build());
      }
      return spec;
    }
  }

  @Override
  public Integer call() throws IOException {
    if (!mode.matches("[0-7]{1,4}")) {
      throw CommandException.usage("invalid mode: \"" + mode + '"');
    }
    NamespaceSpec requested =
        NamespaceSpec.of(name.startsWith("/") ? name.substring(1) : name)
            .withOwner(owner)
            .withGroup(group)
            .withMode(Integer.parseInt(mode, 8))
            .with(settings())
            .withDedicatedGroup(dedicatedGroup);
    return AdminRunner.run(
        context(),
        cluster -> {
          NamespaceStatus created = cluster.createNamespace(requested);
          String message =
              "created /" + created.name() + ", owner " + created.owner() + redundancy(created);
          String text = json ? Json.text(created) : message + accessHint(created);
          text.lines().forEach(this::printLine);
          cluster.partners().locateNamespaces().namespaces().stream()
              .flatMap(it -> it.partners().stream())
              .map(PartnerSite::name)
              .distinct()
              .map(it ->
                  ("/%s is not mirrored to %s until you or a mirror of all namespaces link it;"
                          + " see: skerry mirror status")
                      .formatted(created.name(), it))
              .forEach(terminal()::note);
        });
  }

  private static String redundancy(NamespaceStatus created) {
    int replicas = created.get(NamespaceSetting.REPLICAS);
    return created.get(NamespaceSetting.AUTO_REPLICAS)
            && replicas < NamespaceSetting.REPLICAS.defaultValue()
        ? ", with %s until more storage nodes join"
            .formatted(replicas == 1 ? "one replica" : "two replicas")
        : "";
  }

  private static String accessHint(NamespaceStatus created) {
    return """

    It is private to its owner. To give others access to a directory or to all of it:
      %s
      %s\
    """
        .formatted(
            ShellCommand.of("skerry share add /%s/DIRECTORY user:NAME --write", created.name()),
            ShellCommand.of("skerry namespace grant %s user:NAME writer", created.name()));
  }

  private NamespaceSettings settings() {
    Map<String, String> texts = new LinkedHashMap<>();
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      String text = command.findOption("--" + setting.name()).getValue();
      if (text != null) {
        texts.put(setting.name(), text);
      }
    }
    return NamespaceSet.parse(texts);
  }
}
