package io.skerry.storage.store;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A text file that records the cluster and node that own a data directory. Updates are atomic and
/// synced.
final class IdentityFile {
  private static final String PREFIX = "skerry-storage-identity-v";
  private static final String HEADING = PREFIX + 5;

  private final Path file;

  IdentityFile(Path directory) {
    this.file = directory.resolve("identity");
  }

  /// Returns whether the file has the heading of another format version.
  boolean isIncompatible() {
    try {
      return Files.readAllLines(file).stream()
          .limit(1)
          .anyMatch(line -> line.matches(PREFIX + "[0-9]+") && !line.equals(HEADING));
    } catch (IOException e) {
      return false; // read() handles missing and unreadable files
    }
  }

  /// @throws StartRefusedException if the file is unreadable or malformed
  Optional<Identity> read() throws StartRefusedException {
    try {
      if (!Files.exists(file)) {
        return Optional.empty();
      }
      List<String> lines = Files.readAllLines(file);
      if (lines.size() < 4 || !lines.getFirst().equals(HEADING)) {
        throw corrupt();
      }
      return Optional.of(
          new Identity(
              field(lines.get(1), "cluster"),
              field(lines.get(2), "node"),
              Long.parseLong(field(lines.get(3), "incarnation"))));
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.CHUNK_STORE_UNUSABLE,
          Subject.localPath(file),
          "cannot read " + file + ": " + e,
          e);
    } catch (NumberFormatException e) {
      throw corrupt();
    }
  }

  private String field(String line, String name) throws StartRefusedException {
    if (!line.startsWith(name + ": ")) {
      throw corrupt();
    }
    return line.substring(name.length() + 2);
  }

  private StartRefusedException corrupt() {
    return new StartRefusedException(
        RefusalCode.CHUNK_STORE_UNUSABLE,
        Subject.localPath(file),
        file + " is corrupt: restore it, or start with an empty data directory");
  }

  void write(Identity identity) throws IOException {
    String text =
        HEADING
            + "\ncluster: "
            + identity.cluster()
            + "\nnode: "
            + identity.node()
            + "\nincarnation: "
            + identity.incarnation()
            + "\n";
    DurableFiles.replace(file, text, FileProtection.READABLE);
  }

  /// @param incarnation the newest incarnation reported by a metadata leader, or 0 if none
  record Identity(String cluster, String node, long incarnation) {}
}
