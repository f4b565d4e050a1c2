package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.AccessChanges;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shares a directory.
@Command(
    name = "add",
    header = "Share a directory, or change the access of a share.",
    description = {
      "Gives each grantee a role that is limited to the directory, a way through its parents, and",
      "entries in the ACLs and default ACLs of the whole tree. Administrators and owners of the",
      "namespace can share with anybody, and the directory's owner with those who have a role in"
          + " it."
    },
    footer = {
      "  skerry share add /data/team group:staff --write",
      "  skerry share add /data/team/reports user:carol user:dave --read"
    })
public final class ShareAdd extends ShareChange {
  @Option(names = "--read", description = "Allow listing and reading.")
  private boolean read;

  @Option(names = "--write", description = "Also allow creating, editing, moving and deleting.")
  private boolean write;

  @Override
  public Integer call() throws IOException {
    if (read == write) {
      throw CommandException.usage("share add: specify either --read or --write");
    }
    return super.call();
  }

  @Override
  void change(Skerry skerry, RemotePath directory, String grantee) throws IOException {
    String path = Operands.resolve(skerry.files(), directory).path();
    NamespaceRole role = write ? NamespaceRole.WRITER : NamespaceRole.READER;
    AccessChanges.ShareResult result =
        new AccessChanges(skerry).share(path, grantee, role, this::progress);
    ShareUpdate update = result.update();
    print(
        "%s can %s %s".formatted(grantee, write ? "read and write" : "read", path),
        path,
        grantee,
        role,
        update);
    if (update.opened() > 0) {
      terminal()
          .error(
              ("members can now read %s that only the owner could read before: %s%s; to "
                      + "make one private again, run: skerry chmod go= PATH")
                  .formatted(
                      entries(update.opened()),
                      String.join(", ", update.openedPaths()),
                      update.opened() > update.openedPaths().size() ? ", ..." : ""));
    }
    if (update.restricted() + update.unreadable() > 0) {
      terminal()
          .error(
              "%s has less access to %s whose owners restrict them; see: %s"
                  .formatted(
                      grantee,
                      entries(Math.max(update.restricted(), update.unreadable())),
                      ShellCommand.of("skerry getfacl -R %s", path)));
    }
    warnIfPublic(result);
  }
}
