package io.skerry.provision.local;

import io.skerry.provision.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The files through which other processes observe the standalone server of a directory.
public record StandaloneFiles(Path dir) {
  /// Locked by the server for as long as it runs.
  static final String LOCK = "standalone.lock";

  /// Files that describe the process and hold no cluster data.
  static final List<String> FILES =
      List.of(LOCK, "standalone.pid", "standalone.ready", "standalone.log");

  /// Written by the server as soon as it holds the lock.
  public PidFile pid() {
    return PidFile.standalone(dir);
  }

  /// Written by the server when it can store files.
  public PidFile ready() {
    return new PidFile(dir.resolve("standalone.ready"));
  }

  public Path log() {
    return dir.resolve("standalone.log");
  }

  public void delete() throws IOException {
    for (String name : FILES) {
      Files.deleteIfExists(dir.resolve(name));
    }
  }
}
