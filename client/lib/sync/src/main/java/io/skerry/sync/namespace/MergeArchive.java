package io.skerry.sync.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.sync.SyncListener;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the inputs of merges for 30 days, in a private directory for each day. Thread-safe.
record MergeArchive(Path directory, SyncListener listener) implements ClusterEndpoint.MergeInputs {
  private static final int RETENTION_DAYS = 30;
  private static final int HASH_DIGITS = 16;

  /// Saves the content as `DATE/HASH` and its path in `DATE/HASH.path`.
  @Override
  public synchronized void retain(String path, byte[] content) throws IOException {
    Path day = directory.resolve(LocalDate.now(ZoneOffset.UTC).toString());
    String hash =
        Digest.of((path + Digest.of(content)).getBytes(UTF_8)).toString().substring(0, HASH_DIGITS);
    PrivateFiles.createDirectories(day);
    Path file = Files.write(day.resolve(hash), content);
    Path name = Files.writeString(day.resolve(hash + ".path"), path + "\n");
    for (Path written : List.of(file, name, day, directory, directory.resolve(".."))) {
      DurableFiles.sync(written);
    }
    listener.notice(path + ": a version from before the merge is kept in " + file);
  }

  /// Deletes what is older than the retention period.
  synchronized void expire() throws IOException {
    String oldest = LocalDate.now(ZoneOffset.UTC).minusDays(RETENTION_DAYS).toString();
    for (Path day : entries(directory)) {
      if (day.compareTo(directory.resolve(oldest)) < 0) {
        for (Path file : entries(day)) {
          Files.delete(file);
        }
        Files.delete(day);
      }
    }
  }

  private static List<Path> entries(Path parent) throws IOException {
    try (Stream<Path> paths = Files.isDirectory(parent) ? Files.list(parent) : Stream.empty()) {
      return paths.toList();
    }
  }
}
