package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `removed` among the data: this server was taken out of the cluster for good. It must
/// not start again, since its groups go on without it. Nor must one with the file `set-back`.
final class RemovalMarker {
  private static final String FILE = "removed";

  private final String node;
  private final Path file;
  private final Path setBack;

  RemovalMarker(MetadataConfig config) {
    this.node = config.node();
    this.file = config.dataDir().resolve(FILE);
    this.setBack = config.dataDir().resolve("set-back");
  }

  /// @throws StartRefusedException if the server was taken out, or found to be set back, before
  void refuse() throws StartRefusedException {
    if (Files.exists(file)) {
      throw line();
    }
    if (Files.exists(setBack)) {
      throw new StartRefusedException(setBackLine("see " + setBack));
    }
  }

  /// Writes down that the data is older than it once was. Else each start would add to the log,
  /// until that no longer shows.
  StartRefusedException setBack(String proof) {
    try {
      Files.writeString(setBack, proof + '\n');
      Directories.force(setBack);
      return new StartRefusedException(setBackLine(proof));
    } catch (IOException e) {
      return new StartRefusedException(setBackLine(proof), e);
    }
  }

  private static String setBackLine(String proof) {
    return "the metadata was set back to an earlier time ("
        + proof
        + "): stop all metadata servers and give each its newest data directory, or go on with"
        + " skerry backup salvage and restore";
  }

  /// Writes it down. A failure is harmless: the next start hears it again from the others.
  StartRefusedException note() {
    try {
      Files.writeString(file, node + " was removed from the cluster\n");
      return line();
    } catch (IOException e) {
      return new StartRefusedException(line().line(), e);
    }
  }

  private StartRefusedException line() {
    return new StartRefusedException(
        "%s was removed from the cluster and does not run any more; its folder can be deleted"
            .formatted(node));
  }
}
