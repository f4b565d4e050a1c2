package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileSystem;
import io.skerry.client.ShareStatus;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Shares;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
    Shares shares = skerry.files().shares();
    String path = realPath(skerry.files(), directory);
    List<ShareStatus> all = shares.list(path);
    ShareStatus share =
        all.stream()
            .filter(it -> it.path().equals(Optional.of(path)) && it.grantee().equals(grantee))
            .findFirst()
            .orElseThrow(
                () ->
                    CommandException.of(
                        "%s is not shared with %s; see: skerry share list %s"
                            .formatted(path, grantee, path)));
    ShareUpdate update = shares.remove(share, this::progress);
    print(path + " is no longer shared with " + grantee, path, grantee, NamespaceRole.NONE, update);
    for (ShareStatus other : all) {
      if (!other.equals(share)
          && other.role() != NamespaceRole.NONE
          && includes(skerry, other.grantee(), grantee)) {
        terminal()
            .error(
                "%s still has access through the share of %s with %s"
                    .formatted(
                        grantee, other.path().orElse("a deleted directory"), other.grantee()));
      }
    }
    warnIfPublic(skerry, path);
    if (update.unreadable() > 0) {
      throw CommandException.of(
          path
              + ": the share's role has ended, but its ACL entries remain in directories that you"
              + " may not list; ask an administrator to run this command again");
    }
  }

  /// An owner of the namespace can also remove a share that lies in another user's directory.
  private static String realPath(FileSystem files, RemotePath directory) throws IOException {
    try {
      return Operands.realPath(files, Operands.resolve(files, directory).path());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return directory.path();
    }
  }

  private static boolean includes(Skerry skerry, String grantee, String other) throws IOException {
    return grantee.equals(other)
        || (grantee.startsWith("group:")
            && skerry.cluster().users().stream()
                .filter(it -> other.equals("user:" + it.name()))
                .flatMap(it -> Stream.concat(Stream.of(it.group()), it.groups().stream()))
                .anyMatch(it -> grantee.equals("group:" + it)));
  }
}
