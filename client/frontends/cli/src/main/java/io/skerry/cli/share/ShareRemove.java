package io.skerry.cli.share;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.AccessChanges;
import io.skerry.client.FileSystem;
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
    header = "Stop sharing a directory or a file with a user or group.",
    description = {
      "Access ends within a minute. If the grantee still has access by other means, the share is",
      "removed, and the command fails and names them. The grantee's files stay in the directory,"
          + " and",
      "copies on the grantee's devices are not deleted."
    },
    footer = {"  skerry share remove /data/team user:bob"})
public final class ShareRemove extends ShareChange {
  @Override
  void change(Skerry skerry, RemotePath directory, String grantee) throws IOException {
    String named = resolve(skerry.files(), directory);
    AccessChanges.ShareResult result =
        new AccessChanges(skerry)
            .unshare(named, grantee, _ -> {})
            .orElseThrow(() ->
                CommandException.of(
                    "%s is not shared with %s; see: %s"
                        .formatted(
                            named, grantee, ShellCommand.of("skerry share list %s", named))));
    String path = result.path();
    ShareUpdate update = result.update();
    print(path + " is no longer shared with " + grantee, path, grantee, NamespaceRole.NONE, update);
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
