package io.skerry.cli;

import io.skerry.cli.activity.ActivityCommand;
import io.skerry.cli.activity.UndoCommand;
import io.skerry.cli.admin.AuditCommand;
import io.skerry.cli.admin.ExplainCommand;
import io.skerry.cli.admin.FsckCommand;
import io.skerry.cli.admin.HealthCommand;
import io.skerry.cli.admin.JobCommand;
import io.skerry.cli.admin.RollbackCommand;
import io.skerry.cli.admin.UpgradeCommand;
import io.skerry.cli.admin.backup.BackupCommand;
import io.skerry.cli.admin.client.ClientCommand;
import io.skerry.cli.admin.client.TopCommand;
import io.skerry.cli.admin.credential.DeviceCommand;
import io.skerry.cli.admin.key.KeyCommand;
import io.skerry.cli.admin.namespace.NamespaceCommand;
import io.skerry.cli.admin.node.NodeCommand;
import io.skerry.cli.admin.sso.SsoCommand;
import io.skerry.cli.admin.store.StoreCommand;
import io.skerry.cli.admin.token.TokenCommand;
import io.skerry.cli.admin.user.GroupCommand;
import io.skerry.cli.admin.user.UserCommand;
import io.skerry.cli.admin.workload.WorkloadCommand;
import io.skerry.cli.bench.BenchCommand;
import io.skerry.cli.console.ConsoleCommand;
import io.skerry.cli.csi.CsiCommand;
import io.skerry.cli.dev.DevCommand;
import io.skerry.cli.dev.WarmCommand;
import io.skerry.cli.file.CatCommand;
import io.skerry.cli.file.ChecksumCommand;
import io.skerry.cli.file.DiskFreeCommand;
import io.skerry.cli.file.DiskUsageCommand;
import io.skerry.cli.file.FindCommand;
import io.skerry.cli.file.LinkCommand;
import io.skerry.cli.file.ListCommand;
import io.skerry.cli.file.MakeDirectoryCommand;
import io.skerry.cli.file.MoveCommand;
import io.skerry.cli.file.QuotaCommand;
import io.skerry.cli.file.ReadLinkCommand;
import io.skerry.cli.file.RecallCommand;
import io.skerry.cli.file.RemoveCommand;
import io.skerry.cli.file.StatCommand;
import io.skerry.cli.file.TailCommand;
import io.skerry.cli.file.TouchCommand;
import io.skerry.cli.file.WatchCommand;
import io.skerry.cli.history.TrashCommand;
import io.skerry.cli.history.VersionCommand;
import io.skerry.cli.mirror.MirrorCommand;
import io.skerry.cli.mount.MountCommand;
import io.skerry.cli.mount.UnmountCommand;
import io.skerry.cli.permission.ChangeModeCommand;
import io.skerry.cli.permission.ChangeOwnerCommand;
import io.skerry.cli.permission.GetAclCommand;
import io.skerry.cli.permission.SetAclCommand;
import io.skerry.cli.quickstart.QuickstartCommand;
import io.skerry.cli.s3.S3Command;
import io.skerry.cli.setup.CertCommand;
import io.skerry.cli.setup.EnrollCommand;
import io.skerry.cli.setup.InitCommand;
import io.skerry.cli.setup.JoinCommand;
import io.skerry.cli.setup.LoginCommand;
import io.skerry.cli.setup.ServerCommand;
import io.skerry.cli.share.ShareCommand;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.snapshot.SnapshotCommand;
import io.skerry.cli.support.SupportBundleCommand;
import io.skerry.cli.sync.SyncCommand;
import io.skerry.cli.sync.jobs.JobSubcommand;
import io.skerry.cli.transfer.CopyCommand;
import io.skerry.cli.transfer.GetCommand;
import io.skerry.cli.transfer.PutCommand;
import io.skerry.proto.types.Release;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The top-level commands, grouped by task in the order of `skerry --help`.
///
/// Only the requested command is instantiated, because reading the annotations of all commands
/// takes longer than most commands run. A command declares its subcommands in its `@Command`
/// annotation. Each [Subcommand] receives the [CommandContext] after construction.
final class CommandTable {
  private static final String VERSION = "skerry " + Release.version();

  /// Maps the aliases that commands declare to their primary names.
  private static final Map<String, String> ALIASES = Map.of("umount", "unmount");

  /// The parts of `skerry --help`. Unlike in picocli's default, the commands precede the options.
  private static final List<String> HELP_SECTIONS =
      List.of(
          UsageMessageSpec.SECTION_KEY_HEADER,
          UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
          UsageMessageSpec.SECTION_KEY_SYNOPSIS,
          UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
          UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
          UsageMessageSpec.SECTION_KEY_OPTION_LIST,
          UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
          UsageMessageSpec.SECTION_KEY_FOOTER);

  private final List<Group> groups =
      List.of(
          new Group(
              "Everyday commands",
              List.of(
                  new Entry("ls", ListCommand::new),
                  new Entry("put", PutCommand::new),
                  new Entry("get", GetCommand::new),
                  new Entry("sync", SyncCommand::new),
                  new Entry("share", ShareCommand::new),
                  new Entry("mount", MountCommand::new),
                  new Entry("unmount", UnmountCommand::new),
                  new Entry("activity", ActivityCommand::new),
                  new Entry("undo", UndoCommand::new),
                  new Entry("version", VersionCommand::new),
                  new Entry("trash", TrashCommand::new),
                  new Entry("snapshot", SnapshotCommand::new),
                  new Entry("console", ConsoleCommand::new),
                  new Entry("health", HealthCommand::new))),
          new Group(
              "Getting started",
              List.of(
                  new Entry("quickstart", CommandTable::quickstart),
                  new Entry("join", JoinCommand::new),
                  new Entry("login", LoginCommand::new),
                  new Entry("completion", CompletionCommand::new))),
          new Group(
              "Files",
              List.of(
                  new Entry("cat", CatCommand::new),
                  new Entry("tail", TailCommand::new),
                  new Entry("stat", StatCommand::new),
                  new Entry("find", FindCommand::new),
                  new Entry("cp", CopyCommand::new),
                  new Entry("mv", MoveCommand::new),
                  new Entry("rm", RemoveCommand::new),
                  new Entry("mkdir", MakeDirectoryCommand::new),
                  new Entry("touch", TouchCommand::new),
                  new Entry("ln", LinkCommand::new),
                  new Entry("readlink", ReadLinkCommand::new),
                  new Entry("chmod", ChangeModeCommand::new),
                  new Entry("chown", ChangeOwnerCommand::new),
                  new Entry("getfacl", GetAclCommand::new),
                  new Entry("setfacl", SetAclCommand::new),
                  new Entry("du", DiskUsageCommand::new),
                  new Entry("df", DiskFreeCommand::new),
                  new Entry("quota", QuotaCommand::new),
                  new Entry("checksum", ChecksumCommand::new),
                  new Entry("watch", WatchCommand::new),
                  new Entry("recall", RecallCommand::new))),
          new Group(
              "Namespaces and access",
              List.of(
                  new Entry("namespace", NamespaceCommand::new),
                  new Entry("user", UserCommand::new),
                  new Entry("group", GroupCommand::new),
                  new Entry("sso", SsoCommand::new),
                  new Entry("device", DeviceCommand::new),
                  new Entry("token", TokenCommand::new),
                  new Entry("workload", WorkloadCommand::new),
                  new Entry("s3", S3Command::new),
                  new Entry("key", KeyCommand::new))),
          new Group(
              "Cluster operations",
              List.of(
                  new Entry("explain", ExplainCommand::new),
                  new Entry("audit", AuditCommand::new),
                  new Entry("node", NodeCommand::new),
                  new Entry("top", TopCommand::new),
                  new Entry("client", ClientCommand::new),
                  new Entry("job", JobCommand::new),
                  new Entry("fsck", FsckCommand::new),
                  new Entry("support-bundle", CommandTable::supportBundle),
                  new Entry("store", StoreCommand::new),
                  new Entry("backup", BackupCommand::new),
                  new Entry("rollback", RollbackCommand::new),
                  new Entry("mirror", MirrorCommand::new),
                  new Entry("upgrade", UpgradeCommand::new))),
          new Group(
              "Servers and setup",
              List.of(
                  new Entry("init", InitCommand::new),
                  new Entry("enroll", EnrollCommand::new),
                  new Entry("server", ServerCommand::new),
                  new Entry("csi", CsiCommand::new),
                  new Entry("cert", CertCommand::new),
                  new Entry("warm", this::warm))),
          new Group(
              "Development",
              List.of(new Entry("dev", DevCommand::new), new Entry("bench", BenchCommand::new))));

  private record Group(String title, List<Entry> entries) {}

  private record Entry(String name, Supplier<Object> constructor) {}

  private final CommandContext context;

  CommandTable(CommandContext context) {
    this.context = context;
  }

  /// Returns a parser for the command that the first argument names, or for all commands if it
  /// names none.
  CommandLine commandLine(String... arguments) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new SkerryCommand(context.globals()));
    spec.version(VERSION);
    CommandLine root = new CommandLine(spec);
    spec.usageMessage().sectionKeys(HELP_SECTIONS);
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::groupedCommandList);

    String name = arguments.length == 0 ? "" : ALIASES.getOrDefault(arguments[0], arguments[0]);
    List<Entry> all = groups.stream().flatMap(group -> group.entries().stream()).toList();
    List<Entry> requested = all.stream().filter(entry -> entry.name().equals(name)).toList();
    for (Entry entry : requested.isEmpty() ? all : requested) {
      CommandLine command =
          new CommandLine(withContext(entry.constructor().get()), this::instantiate);
      if (entry.name().equals("sync")) {
        // These depend on the package of their parent, which therefore cannot declare them.
        JobSubcommand.all().forEach(command::addSubcommand);
      }
      root.addSubcommand(entry.name(), command);
      markLinuxCommands(command);
    }
    return root;
  }

  /// Returns the annotation of a command or of its nearest ancestor that has one.
  static Optional<NeedsLinux> needsLinux(CommandLine command) {
    return Optional.ofNullable(command.getCommand().getClass().getAnnotation(NeedsLinux.class))
        .or(() -> Optional.ofNullable(command.getParent()).flatMap(CommandTable::needsLinux));
  }

  private static void markLinuxCommands(CommandLine command) {
    if (needsLinux(command).isPresent()) {
      UsageMessageSpec usage = command.getCommandSpec().usageMessage();
      usage.header(String.join(" ", usage.header()) + " Needs Linux.");
    }
    command.getSubcommands().values().stream().distinct().forEach(CommandTable::markLinuxCommands);
  }

  private <T> T instantiate(Class<T> type) throws Exception {
    return withContext(CommandLine.defaultFactory().create(type));
  }

  private <T> T withContext(T instance) {
    if (instance instanceof Subcommand command) {
      command.setContext(context);
    }
    return instance;
  }

  private String groupedCommandList(Help help) {
    StringBuilder text = new StringBuilder();
    for (Group group : groups) {
      List<String> names = group.entries().stream().map(Entry::name).toList();
      Map<String, Help> commands = new LinkedHashMap<>(help.subcommands());
      commands.values().removeIf(command -> !names.contains(command.commandSpec().name()));
      text.append(help.createHeading("%n%s:%n", group.title())).append(help.commandList(commands));
    }
    return text.toString();
  }

  private static QuickstartCommand quickstart() {
    return new QuickstartCommand((inner, args) -> new CommandLineRunner(inner).run(args));
  }

  private static SupportBundleCommand supportBundle() {
    return new SupportBundleCommand((inner, args) -> new CommandLineRunner(inner).run(args));
  }

  private WarmCommand warm() {
    return new WarmCommand(args -> new CommandLineRunner(context.withFreshOptions()).run(args));
  }
}
