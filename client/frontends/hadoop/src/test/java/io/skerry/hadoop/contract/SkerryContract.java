package io.skerry.hadoop.contract;

import io.skerry.hadoop.TestCluster;
import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractFSContract;

/// Binds Hadoop's contract tests to the test cluster and rejects any other file system.
final class SkerryContract extends AbstractFSContract {
  private final Path testPath;

  private SkerryContract(Configuration configuration, Path testPath) {
    super(configuration);
    this.testPath = testPath;
    addConfResource("contract/skerry.xml");
  }

  /// Returns a contract for tests that stay within one directory.
  static SkerryContract inCluster() {
    return new SkerryContract(
        TestCluster.configuration(TestCluster.CLUSTER_URI), new Path("/demo/contract"));
  }

  /// Returns a contract for tests that may wipe the root directory.
  static SkerryContract inScratch() {
    return new SkerryContract(
        TestCluster.configuration(TestCluster.SCRATCH_URI), new Path("/contract"));
  }

  @Override
  public FileSystem getTestFileSystem() throws IOException {
    FileSystem files = FileSystem.get(getConf());
    if (!files.getUri().getScheme().equals(getScheme())) {
      throw new IOException("refusing to run contract tests on " + files.getUri());
    }
    return files;
  }

  @Override
  public String getScheme() {
    return "skerry";
  }

  @Override
  public Path getTestPath() {
    return testPath;
  }
}
