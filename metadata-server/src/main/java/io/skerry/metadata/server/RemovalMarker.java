package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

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
      throw removedError(null);
    }
    if (Files.exists(rollbackFile)) {
      throw new StartRefusedException(
          RefusalCode.METADATA_ROLLED_BACK,
          Subject.metadataServer(node),
          rollbackMessage("see " + rollbackFile));
    }
  }

  /// Records a rollback and returns the error to exit with. Without the marker, each restart would
  /// extend the log until the rollback became undetectable.
  StartRefusedException recordRollback(String evidence) {
    try {
      Files.writeString(rollbackFile, evidence + '\n');
      DurableFiles.sync(rollbackFile);
      return new StartRefusedException(
          RefusalCode.METADATA_ROLLED_BACK,
          Subject.metadataServer(node),
          rollbackMessage(evidence));
    } catch (IOException e) {
      return new StartRefusedException(
          RefusalCode.METADATA_ROLLED_BACK,
          Subject.metadataServer(node),
          rollbackMessage(evidence),
          e);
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
      return removedError(null);
    } catch (IOException e) {
      return removedError(e);
    }
  }

  private StartRefusedException removedError(@Nullable IOException cause) {
    return new StartRefusedException(
        RefusalCode.NODE_REMOVED,
        Subject.metadataServer(node),
        "%s was removed from the cluster and can no longer run; its directory can be deleted"
            .formatted(node),
        cause);
  }
}
