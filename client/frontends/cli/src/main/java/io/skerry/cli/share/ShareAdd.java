package io.skerry.cli.share;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.AccessChanges;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shares a file or directory.
@Command(
    name = "add",
    header = "Share a directory or a file, or change the access of a share.",
    description = {
      "Everything in a shared directory is shared, unless its owner made it private with a mode"
          + " such",
      "as 600. Administrators and owners of the namespace can share with anybody, and the entry's",
      "owner with those who have a role in the namespace."
    },
    footer = {
      "  skerry share add /data/team group:staff --write",
      "  skerry share add /data/team/report.pdf user:carol user:dave --read"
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
        new AccessChanges(skerry).share(path, grantee, role, _ -> {});
    ShareUpdate update = result.update();
    print(
        "%s can %s %s".formatted(grantee, write ? "read and write" : "read", path),
        path,
        grantee,
        role,
        update);
    warnIfPublic(result);
  }
}
