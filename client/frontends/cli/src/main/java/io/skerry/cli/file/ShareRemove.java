package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.AccessChanges;
import io.skerry.client.FileSystem;
import io.skerry.client.ShareStatus;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import picocli.CommandLine.Command;

/// Ends a share.
@Command(
    name = "remove",
    header = "Stop sharing a directory with a user or group.",
    description = {
      "Access ends within a minute. The grantee's files stay in the directory, and copies on the",
      "grantee's devices are not deleted."
    },
    footer = {"  skerry share remove /data/team user:bob"})
public final class ShareRemove extends ShareChange {
  @Override
  void change(Skerry skerry, RemotePath directory, String grantee) throws IOException {
    String named = resolve(skerry.files(), directory);
    AccessChanges.ShareResult result =
        new AccessChanges(skerry)
            .unshare(named, grantee, this::progress)
            .orElseThrow(() ->
                CommandException.of(
                    "%s is not shared with %s; see: %s"
                        .formatted(
                            named, grantee, ShellCommand.of("skerry share list %s", named))));
    String path = result.path();
    ShareUpdate update = result.update();
    print(path + " is no longer shared with " + grantee, path, grantee, NamespaceRole.NONE, update);
    for (ShareStatus other : result.remaining()) {
      terminal()
          .error(
              "%s still has access through the share of %s with %s"
                  .formatted(grantee, other.path().orElse("a deleted directory"), other.grantee()));
    }
    warnIfPublic(result);
    if (update.unreadable() > 0) {
      throw CommandException.of(
          path
              + ": the share's role has ended, but its ACL entries remain in directories that you"
              + " may not list; ask an administrator to run this command again");
    }
  }

  /// Tolerates a directory that the caller may not look up, as [AccessChanges#unshare] does.
  private static String resolve(FileSystem files, RemotePath directory) throws IOException {
    try {
      return Operands.resolve(files, directory).path();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return directory.path();
    }
  }
}
