package io.skerry.cli.file;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.SpaceStatus;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows the capacity and free space of namespaces.
@Command(
    name = "df",
    header = "Show capacity and free space.",
    footer = {"  skerry df -h", "  skerry df --json /demo"})
public final class DiskFreeCommand extends PathCommand {

  private record Result(String namespace, SpaceStatus space) {}

  @Option(
      names = {"-h", "--human-readable"},
      description = "Print human-readable sizes, such as 1.5G, instead of KiB.")
  private boolean human;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", defaultValue = "/", description = "Namespaces (default: all).")
  private List<String> paths = List.of();

  private final List<Result> results = new ArrayList<>();

  @Override
  public Integer call() {
    Table table =
        new Table(
            "Namespace",
            "Size",
            "Used",
            "Available",
            "Use%",
            "Replicas",
            "Files",
            "Data",
            "Quota",
            "History");
    int exitCode = forEachPath(paths, (files, path) -> measure(files, path, table));
    if (json) {
      terminal().json(results);
    } else if (!results.isEmpty()) {
      table.print(terminal());
    }
    return exitCode;
  }

  private void measure(FileSystem files, RemotePath path, Table table) throws IOException {
    if (!path.isRoot()) {
      if (!path.isNamespaceRoot()) {
        files.stat(path.path(), LinkPolicy.FOLLOW); // a missing file is an error
      }
      addRow(files, path.names().getFirst(), table);
      return;
    }
    for (String namespace : namespaces(files, path)) {
      runEntry(() -> addRow(files, namespace, table));
    }
  }

  private List<String> namespaces(FileSystem files, RemotePath root) throws IOException {
    try {
      return files.list("/").toList().stream().map(FileStatus::name).toList();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ROLE_REFUSED) {
        throw e;
      }
      // An operator cannot list directories, but sees the usage of every namespace.
      try (Skerry skerry = new Connections(context()).open(List.of(root))) {
        return skerry.cluster().namespaces().stream().map(NamespaceStatus::name).toList();
      }
    }
  }

  private void addRow(FileSystem files, String namespace, Table table) throws IOException {
    SpaceStatus space = files.space(namespace);
    long capacity = space.contentCapacityBytes();
    long used = capacity - space.contentFreeBytes();
    long percent = capacity == 0 ? 0 : Math.ceilDiv(used * 100, capacity);
    results.add(new Result(namespace, space));
    table.row(
        '/' + namespace,
        size(capacity),
        size(used),
        size(space.contentFreeBytes()),
        percent + "%",
        space.replicas(),
        space.inodes(),
        size(space.contentBytes()),
        space.quotaBytes() == 0 ? "-" : size(space.quotaBytes()),
        size(space.historyBytes()));
  }

  private String size(long bytes) {
    return Quantity.formatUsage(bytes, human);
  }
}
