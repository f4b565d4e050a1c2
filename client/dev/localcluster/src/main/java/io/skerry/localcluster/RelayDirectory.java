package io.skerry.localcluster;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.provision.PidFile;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The files in `.skerry/relay` through which commands request partitions and the relay
/// acknowledges them.
record RelayDirectory(Path cluster) {
  private Path dir() {
    return cluster.resolve(LocalLayout.RELAY);
  }

  private Path requestFile() {
    return dir().resolve("cut");
  }

  private Path appliedFile() {
    return dir().resolve("cut.done");
  }

  /// Returns the lock file that serializes partition changes.
  Path lock() {
    return dir().resolve("lock");
  }

  Path log() {
    return dir().resolve("log");
  }

  PidFile pid() {
    return PidFile.in(dir());
  }

  void create() throws IOException {
    Files.createDirectories(dir());
  }

  /// Returns the nodes whose isolation has been requested.
  Set<String> requestedIsolation() throws IOException {
    return names(requestFile());
  }

  void requestedIsolation(Set<String> nodes) throws IOException {
    write(requestFile(), nodes);
  }

  /// Returns the nodes that the relay has isolated.
  Set<String> appliedIsolation() throws IOException {
    return names(appliedFile());
  }

  void appliedIsolation(Set<String> nodes) throws IOException {
    write(appliedFile(), nodes);
  }

  /// Clears all partitions, so that the next relay starts without any.
  void heal() throws IOException {
    Files.deleteIfExists(requestFile());
    Files.deleteIfExists(appliedFile());
  }

  /// Returns the pids of all running nodes by name.
  Map<String, Long> processes() throws IOException {
    Map<String, Long> processes = new LinkedHashMap<>();
    try (var nodes = Files.newDirectoryStream(cluster.resolve("nodes"))) {
      for (Path node : nodes) {
        PidFile.in(node)
            .pid()
            .ifPresent(pid -> processes.put(String.valueOf(node.getFileName()), pid));
      }
    }
    return processes;
  }

  private static Set<String> names(Path file) throws IOException {
    try {
      return new TreeSet<>(Files.readAllLines(file));
    } catch (NoSuchFileException e) {
      return new TreeSet<>();
    }
  }

  private static void write(Path file, Set<String> names) throws IOException {
    String text =
        new TreeSet<>(names).stream().map(name -> name + "\n").collect(Collectors.joining());
    DurableFiles.replaceWithoutSync(file, text, FileProtection.READABLE);
  }
}
