package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;

/// Programs rely on what HDFS does when they end without closing what they write.
final class ClosingIT {
  private static FileSystem open() throws IOException {
    return FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE));
  }

  @Test
  void closingTheFileSystemCommitsItsOpenStreamsButReplacesNoFile() throws IOException {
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
