package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file `removed` in the data directory, which prevents a server from starting after it was
/// permanently removed from the cluster.
final class RemovalMarker {
  private static final String FILE = "removed";

  private final String node;
  private final Path file;

  RemovalMarker(MetadataConfig config) {
    this.node = config.node();
    this.file = config.dataDir().resolve(FILE);
  }

  /// @throws StartRefusedException if the marker exists
  void requireAbsent() throws StartRefusedException {
    if (Files.exists(file)) {
      throw removedError(null);
    }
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
