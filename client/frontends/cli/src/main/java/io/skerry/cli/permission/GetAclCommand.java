package io.skerry.cli.permission;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.path.TreeVisitor;
import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.FileAcls;
import io.skerry.client.FileSystem;
import io.skerry.client.spi.PinnedPath;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows access control lists.
@Command(
    name = "getfacl",
    header = "Show access control lists (ACLs).",
    footer = {"  skerry getfacl /demo/photos", "  skerry getfacl --json /demo/report.pdf"})
public final class GetAclCommand extends PathCommand {

  private record Result(
      String path, String owner, String group, List<AclEntry> access, List<AclEntry> defaults) {}

  @Option(
      names = {"-R", "--recursive"},
      description = "Show directories and their contents recursively, except symbolic links.")
  private boolean recursive;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    return withJsonArray(json, () -> forEachPath(paths, this::show));
  }

  private void show(FileSystem files, RemotePath path) throws IOException {
    showEntry(files, path.path(), path.path());
    if (recursive) {
      TreeVisitor.Visitor show =
          (status, depth) -> {
            if (depth > 0 && !status.isSymbolicLink()) {
              showEntry(files, status.path(), PinnedPath.of(status));
            }
          };
      new TreeVisitor(this, Integer.MAX_VALUE, show).walk(files, files.stat(path.path()));
    }
  }

  private void showEntry(FileSystem files, String path, String target) throws IOException {
    FileAcls acls = files.attributes().acl(target);
    if (json) {
      printJson(
          new Result(
              path, acls.status().owner(), acls.status().group(), acls.access(), acls.defaults()));
      return;
    }
    printLine("# file: " + path);
    printLine("# owner: " + acls.status().owner());
    printLine("# group: " + acls.status().group());
    print("", acls.access());
    print("default:", acls.defaults());
    printLine("");
  }

  private void print(String prefix, List<AclEntry> entries) {
    int mask =
        entries.stream()
            .filter(entry -> entry.tag() == Tag.MASK)
            .mapToInt(AclEntry::permissions)
            .findFirst()
            .orElse(7);
    for (AclEntry entry : entries) {
      boolean masked = entry.tag().isNamed() || entry.tag() == Tag.OWNING_GROUP;
      int effective = masked ? entry.permissions() & mask : entry.permissions();
      if (effective == entry.permissions()) {
        printLine(prefix + AclText.format(entry));
      } else {
        terminal()
            .fields(prefix + AclText.format(entry), "#effective:" + AclText.permissions(effective));
      }
    }
  }
}
