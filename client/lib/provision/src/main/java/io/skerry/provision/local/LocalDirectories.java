package io.skerry.provision.local;

import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.config.TrustStore;
import io.skerry.client.error.IoFailures;
import io.skerry.proto.health.RefusalCode;
import io.skerry.provision.NodeFiles;
import io.skerry.provision.ProvisionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// Selects the directory of a local cluster, and keeps the user's record of trusted ones current.
///
/// @param onWarning receives one line if that record cannot be written
public record LocalDirectories(ProcessEnvironment environment, Consumer<String> onWarning) {
  /// Like [#select], for a caller that creates or starts the cluster. If the directory is named
  /// `.skerry`, the user's other commands then discover it.
  ///
  /// @throws ProvisionException if a new cluster's keys would be in a synchronized folder
  public LocalLayout selectToStart(Optional<Path> directory) throws IOException {
    Path dir = select(directory).dir();
    if (!Files.exists(dir.resolve(LocalClusterFile.FILE))) {
      requireNotSynchronized(dir);
    }
    if (dir.endsWith(LocalClusterFile.DIR)) {
      if (!Files.exists(dir)) {
        NodeFiles.createPrivateDir(dir);
      }
      trust(dir);
    }
    return select(directory);
  }

  /// Returns the cluster that `directory`, `SKERRY_DIR` or the working directory selects. It may
  /// not exist yet.
  ///
  /// @throws ProvisionException if the working directory has a cluster that is not trusted
  public LocalLayout select(Optional<Path> directory) {
    Path dir =
        directory
            .map(Path::toString)
            .or(() -> environment.variable("SKERRY_DIR"))
            .map(environment::resolve)
            .orElseGet(this::discover);
    return new LocalClusterFile(dir).isTrusted(environment)
        ? new LocalLayout(dir, () -> trust(dir))
        : new LocalLayout(dir);
  }

  private Path discover() {
    LocalClusterFile here =
        new LocalClusterFile(environment.directory().resolve(LocalClusterFile.DIR));
    if (Files.exists(here.dir(), LinkOption.NOFOLLOW_LINKS) && !here.isTrusted(environment)) {
      throw ProvisionException.of(here.untrustedReason());
    }
    return LocalClusterFile.of(environment).orElse(here).dir();
  }

  private static void requireNotSynchronized(Path dir) {
    for (Path at = ProtectedPaths.realPath(dir); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve(TrustStore.FOLDER_ID))) {
        throw ProvisionException.refusal(
            RefusalCode.DIRECTORY_FOREIGN,
            dir
                + " is in the synchronized folder "
                + at
                + ", which would upload the cluster's keys;"
                + " choose another directory with SKERRY_DIR");
      }
    }
  }

  private void trust(Path dir) {
    try {
      new LocalClusterFile(dir).trust(environment);
    } catch (IOException e) {
      onWarning.accept(
          "commands will find " + dir + " only through SKERRY_DIR: " + IoFailures.describe(e));
    }
  }
}
