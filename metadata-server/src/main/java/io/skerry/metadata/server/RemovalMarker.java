package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Marker files in the data directory that prevent a server from starting. `removed` means that the
/// server was permanently removed from the cluster. `set-back` means that its metadata was found to
/// have been rolled back.
final class RemovalMarker {
  private static final String FILE = "removed";

  private final String node;
  private final Path file;
  private final Path rollbackFile;

  RemovalMarker(MetadataConfig config) {
    this.node = config.node();
    this.file = config.dataDir().resolve(FILE);
    this.rollbackFile = config.dataDir().resolve("set-back");
  }

  /// @throws StartRefusedException if either marker exists
  void requireAbsent() throws StartRefusedException {
    if (Files.exists(file)) {
      throw removedError();
    }
    if (Files.exists(rollbackFile)) {
      throw new StartRefusedException(rollbackMessage("see " + rollbackFile));
    }
  }

  /// Records a rollback and returns the error to exit with. Without the marker, each restart would
  /// extend the log until the rollback became undetectable.
  StartRefusedException recordRollback(String evidence) {
    try {
      Files.writeString(rollbackFile, evidence + '\n');
      DurableFiles.sync(rollbackFile);
      return new StartRefusedException(rollbackMessage(evidence));
    } catch (IOException e) {
      return new StartRefusedException(rollbackMessage(evidence), e);
    }
  }

  private static String rollbackMessage(String evidence) {
    return "the metadata was rolled back to an earlier state ("
        + evidence
        + "): stop all metadata servers and give each its most recent data directory, or run skerry"
        + " backup recover --quorum-lost and restore the result";
  }

  /// Records the removal and returns the error to exit with. A failed write is harmless, because
  /// the peers report the removal again at the next start.
  StartRefusedException recordRemoval() {
    try {
      Files.writeString(file, node + " was removed from the cluster\n");
      return removedError();
    } catch (IOException e) {
      return new StartRefusedException(removedError().line(), e);
    }
  }

  private StartRefusedException removedError() {
    return new StartRefusedException(
        "%s was removed from the cluster and can no longer run; its directory can be deleted"
            .formatted(node));
  }
}
