package io.skerry.localcluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// What the relay and the commands tell each other, as files in `.skerry/relay`: which nodes are to
/// be cut off, and which are.
record RelayFolder(Path cluster) {
  static final String NAME = "relay";

  private Path dir() {
    return cluster.resolve(NAME);
  }

  private Path wanted() {
    return dir().resolve("cut");
  }

  private Path done() {
    return dir().resolve("cut.done");
  }

  /// Held by who changes what is cut off.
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

  /// Nodes that are to be cut off.
  Set<String> cut() throws IOException {
    return names(wanted());
  }

  void cut(Set<String> nodes) throws IOException {
    write(wanted(), nodes);
  }

  /// Nodes that are cut off.
  Set<String> cutDone() throws IOException {
    return names(done());
  }

  void cutDone(Set<String> nodes) throws IOException {
    write(done(), nodes);
  }

  /// Forgets what was cut; the next relay starts with a whole network.
  void heal() throws IOException {
    Files.deleteIfExists(wanted());
    Files.deleteIfExists(done());
  }

  /// Processes of all nodes that live now.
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
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.write(fresh, new TreeSet<>(names));
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
