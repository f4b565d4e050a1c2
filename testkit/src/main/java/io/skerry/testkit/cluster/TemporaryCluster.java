package io.skerry.testkit.cluster;

import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A cluster in a temporary directory that is deleted on close.
record TemporaryCluster(LocalCluster cluster, Path directory) implements AutoCloseable {
  static TemporaryCluster start(ClusterSpec spec) {
    try {
      Path directory = Files.createTempDirectory("skerry-cluster-");
      return new TemporaryCluster(LocalCluster.start(spec, directory), directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cluster.close();
    try {
      LocalLayout.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
