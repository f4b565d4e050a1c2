package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;

/// Applications that exit without closing their output streams rely on HDFS behavior.
final class ClosingIT {
  private static FileSystem open() throws IOException {
    return FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI));
  }

  @Test
  void closeCommitsOpenStreamsExceptOverwrites() throws IOException {
    Path file = new Path("/demo/left-open");
    try (FileSystem files = open()) {
      files.create(file).write(new byte[10]);
    }
    try (FileSystem files = open()) {
      files.create(file, /* overwrite= */ true).write(new byte[5]);
    }
    try (FileSystem files = open()) {
      assertEquals(10, files.getFileStatus(file).getLen());
    }
  }
}
