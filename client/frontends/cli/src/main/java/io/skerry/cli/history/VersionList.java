package io.skerry.cli.history;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileSystem;
import io.skerry.client.FileVersions;
import io.skerry.client.Skerry;
import io.skerry.client.VersionStatus;
import io.skerry.client.VersionedName;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the versions of a file, or the names in a directory that have versions.
@Command(
    name = "list",
    header = "List the versions of a file, or the files that have versions.",
    description =
        "Shows who wrote each content and when, newest first. For an existing or deleted"
            + " directory, lists the files with versions, including deleted ones, and the"
            + " deleted subdirectories. If a path has been both, a final / selects the directory.",
    footer = {
      "  skerry version list /demo/notes.txt",
      "  skerry version list /demo",
      "  skerry version list --json /demo/deleted.txt"
    })
public final class VersionList extends VersionSubcommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void connected(Skerry skerry, List<RemotePath> operands) throws IOException {
    String namespace = operands.getFirst().names().stream().findFirst().orElse("");
    if (skerry.cluster().namespaces().stream()
        .anyMatch(it -> it.name().equals(namespace) && it.get(NamespaceSetting.VERSIONS) == 0)) {
      terminal()
          .note(
              "versions are off in /%s; enable them with: %s"
                  .formatted(
                      namespace,
                      ShellCommand.of(
                          "%s namespace set %s versions=10", context().command(), namespace)));
    }
  }

  @Override
  void execute(FileSystem files, RemotePath path) throws IOException {
    if (path.trailingSlash()) {
      printNames(
          files
              .versions()
              .listDirectory(Operands.resolve(files, path.withTrailingSlash(false)).path()));
    } else {
      super.execute(files, path);
    }
  }

  @Override
  void run(FileVersions versions, String path) throws IOException {
    try {
      printVersions(versions.list(path));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.IS_A_DIRECTORY && e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      printNames(versions.listDirectory(path));
    }
  }

  private void printNames(List<VersionedName> names) {
    if (json) {
      terminal().json(names);
      return;
    }
    Table table = new Table("CHANGED", "NAME", "");
    for (VersionedName entry : names) {
      table.row(
          TrashList.TIME.format(entry.time()),
          entry.name() + (entry.directory() ? "/" : ""),
          entry.deleted() ? "(deleted)" : "");
    }
    table.print(terminal());
  }

  private void printVersions(List<VersionStatus> history) {
    if (json) {
      terminal().json(history);
      return;
    }
    Table table = new Table("ID", "TIME", "AUTHOR", "SIZE", "");
    for (VersionStatus version : history) {
      table.row(
          version.id(),
          TrashList.TIME.format(version.time()),
          version.author(),
          Quantity.formatBytes(version.size()),
          version.current() ? "(current)" : "");
    }
    table.print(terminal());
  }
}
