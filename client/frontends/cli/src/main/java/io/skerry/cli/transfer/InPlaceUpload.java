package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Restrictions;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.PendingFile;
import java.io.IOException;

/// Atomically replaces the data of a cluster file, which keeps its attributes and hard links.
record InPlaceUpload(Skerry client, TransferOptions options, TransferReport report) {
  private static final int WRITE = 2;

  /// How often a replacement without `--if-version` is tried while others keep changing the file.
  private static final int ATTEMPTS = 100;

  /// Writes the new data, and throws `CancellationException` if the transfer is stopped.
  interface Data {
    void writeTo(PendingFile file) throws IOException;
  }

  /// @param restrictions those of the source, with the cluster's IDs
  void run(String source, Restrictions restrictions, Data data, Location target)
      throws IOException {
    FileStatus expected = check(target);
    if (!options.dryRun) {
      ClusterStore store = new ClusterStore(client);
      boolean endsLinks =
          !options.keepLinks
              && store.audience(target.parentPath()).linkedFiles().contains(target.path());
      try (ClusterStore.Upload file = store.begin(target, "", false)) {
        data.writeTo(file);
        report.replaced(replace(file, restrictions, expected, target).versionId());
      }
      if (endsLinks) {
        report.linksEnded(target.path());
      }
    }
    report.copied(source, target.path(), FileType.REGULAR);
  }

  private FileStatus replace(
      ClusterStore.Upload file, Restrictions restrictions, FileStatus checked, Location target)
      throws IOException {
    FileStatus expected = checked;
    for (int attempt = 1; ; attempt++) {
      try {
        return file.replace(expected, restrictions, options.keepLinks);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT || attempt == ATTEMPTS) {
          throw e;
        }
        expected = check(target);
      }
    }
  }

  /// Returns the target's status, provided that it can be replaced.
  private FileStatus check(Location target) throws IOException {
    // A pinned path is never served from a cache or a follower.
    long directory = client.files().stat(target.parentPath(), LinkPolicy.FOLLOW).inode();
    FileStatus status =
        client.files().access(PinnedPath.inDirectory(target.path(), directory), WRITE);
    if (!status.isRegular()) {
      throw CommandException.of(target + ": not a regular file");
    }
    String wanted = options.ifVersion.orElse(status.versionId());
    if (!wanted.equals(status.versionId())) {
      throw CommandException.of(
          target
              + ": version conflict: the current version is "
              + status.versionId()
              + ", not "
              + wanted
              + "; the file was not replaced");
    }
    return status;
  }
}
