package io.skerry.cli.permission;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.transfer.tree.TreeChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes owners and groups.
@Command(
    name = "chown",
    header = "Change owner and group.",
    footer = {
      "  skerry --as admin chown bob /demo/report.pdf",
      "  skerry --as admin chown -R bob:staff /demo/photos",
      "  skerry chown :staff /demo/report.pdf"
    })
public final class ChangeOwnerCommand extends PathCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "Change directories and their contents recursively.")
  private boolean recursive;

  @Option(
      names = {"-h", "--no-dereference"},
      description = "Change symbolic links instead of their targets.")
  private boolean noDereference;

  @Parameters(
      index = "0",
      paramLabel = "OWNER[:GROUP]",
      description = "New owner, new group (:GROUP), or both.")
  private String owner = "";

  @Parameters(
      index = "1..*",
      paramLabel = "PATH",
      arity = "1..*",
      description = "Files or directories to change.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    int colon = owner.indexOf(':');
    Optional<String> user = nonEmpty(colon < 0 ? owner : owner.substring(0, colon));
    Optional<String> group = nonEmpty(colon < 0 ? "" : owner.substring(colon + 1));
    if (user.isEmpty() && group.isEmpty()) {
      throw CommandException.usage("chown: expected OWNER, :GROUP or OWNER:GROUP");
    }
    return forEachPath(paths, (files, path) -> change(files, path, user, group));
  }

  private static Optional<String> nonEmpty(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  private void change(
      FileSystem files, RemotePath path, Optional<String> user, Optional<String> group)
      throws IOException {
    LinkPolicy links = noDereference || recursive ? LinkPolicy.NO_FOLLOW : LinkPolicy.FOLLOW;
    new TreeChange(
            files, (entry, _) -> files.setOwner(entry, user, group, links), this::reportEntry)
        .run(files.stat(path.path()), recursive);
  }
}
