package io.skerry.localcluster;

import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import java.nio.file.Path;

/// Supplies the programs of a local cluster and receives progress reports. Must be thread-safe.
public interface Launcher extends LocalLayout.Initializer {
  /// Returns the directory that contains `bin` and `lib`.
  Path distribution();

  /// Returns the command and environment of a server that reads the file `config`.
  ProcessBuilder server(LocalNode node, Path config);

  /// Returns whether servers leave the caller's process group, so that its signals miss them.
  boolean detachesServers();

  /// Returns how the user invokes the CLI, for messages.
  String command();

  /// Reports a step that is starting.
  void progress(String message);

  /// Reports a completed step.
  void completed(String message, double seconds);
}
