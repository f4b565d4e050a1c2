package io.skerry.metadata.server;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.raft.log.RaftLogStorage;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Checks the format version of every state, snapshot and Raft log in a data directory. It only
/// reads, and must run before RocksDB or Raft opens anything, because both write when they open.
final class DataFormatCheck {
  /// The depth of `group-N/snapshot/snapshot_N/identity`.
  private static final int MAX_DEPTH = 4;

  private static final int HEADER_BYTES = 1_024;

  private DataFormatCheck() {}

  /// @throws StartRefusedException if an incompatible version wrote any part of the directory
  static void require(Path directory) throws StartRefusedException {
    if (isIncompatible(directory.toFile(), MAX_DEPTH)) {
      throw new StartRefusedException(
          RefusalCode.FORMAT_INCOMPATIBLE,
          Subject.localPath(directory),
          FormatLevel.incompatibleData("data directory " + directory));
    }
  }

  private static boolean isIncompatible(File file, int depth) {
    if (file.getName().equals("identity")) {
      return GroupIdentity.isIncompatible(header(file));
    }
    if (file.getName().matches("segment-[0-9]+\\.log")) {
      return RaftLogStorage.isIncompatible(header(file));
    }
    File[] children = depth == 0 ? null : file.listFiles();
    return children != null
        && Arrays.stream(children).anyMatch(it -> isIncompatible(it, depth - 1));
  }

  private static byte[] header(File file) {
    try (InputStream in = Files.newInputStream(file.toPath())) {
      return in.readNBytes(HEADER_BYTES);
    } catch (IOException e) {
      return new byte[0]; // reported when the group is opened
    }
  }
}
