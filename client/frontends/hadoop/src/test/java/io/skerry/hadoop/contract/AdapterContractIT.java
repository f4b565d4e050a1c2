package io.skerry.hadoop.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.hadoop.TestCluster;
import io.skerry.testkit.contract.FileSystemAdapter;
import io.skerry.testkit.contract.MultiUserContract;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Runs the shared front-end contract through the Hadoop API, up to the limits of that API.
@ExtendWith(AdapterContractIT.UnsupportedFeatureCheck.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AdapterContractIT extends MultiUserContract {
  private static final Path DIR = new Path("/demo/adapter");
  private static final FsPermission WORLD_READABLE = new FsPermission((short) 0755);

  /// Hadoop space quotas include all replicas.
  private static final int REPLICAS = 3;

  private Optional<HadoopAdapter> alice = Optional.empty();
  private Optional<HadoopAdapter> bob = Optional.empty();

  @BeforeAll
  void connect() throws Exception {
    alice = Optional.of(connect("alice"));
    bob = Optional.of(connect("bob"));
  }

  private static FileSystem files(String user) throws Exception {
    Configuration configuration = TestCluster.configuration(TestCluster.CLUSTER_URI);
    configuration.set("fs.skerry.identity", user);
    return FileSystem.newInstance(configuration);
  }

  private static HadoopAdapter connect(String user) throws Exception {
    FileSystem files = files(user);
    return new HadoopAdapter(
        files, FileContext.getFileContext(files.getUri(), files.getConf()), DIR);
  }

  @AfterAll
  void close() throws Exception {
    alice.orElseThrow().files().delete(DIR, true);
    alice.orElseThrow().files().close();
    bob.orElseThrow().files().close();
  }

  @Override
  protected FileSystemAdapter createAdapter(String directory) throws Exception {
    HadoopAdapter adapter = alice.orElseThrow().withRoot(new Path(DIR, directory));
    adapter.files().mkdirs(adapter.root(), WORLD_READABLE);
    return adapter;
  }

  @Override
  protected FileSystemAdapter asOtherUser(String directory) {
    return bob.orElseThrow().withRoot(new Path(DIR, directory));
  }

  @Override
  protected void setQuota(String directory, long bytes, long inodes) throws Exception {
    try (FileSystem admin = files("admin")) {
      admin.setQuota(new Path(DIR, directory), inodes, bytes * REPLICAS);
    }
  }

  @Override
  protected String directoryInOtherNamespace() {
    return "/scratch";
  }

  /// Verifies that each test stops at exactly the {@link UnsupportedFeature} listed for it, if any.
  static final class UnsupportedFeatureCheck implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext unused)
        throws Throwable {
      Optional<UnsupportedFeature> actual = Optional.empty();
      try {
        test.proceed();
      } catch (UnsupportedFeature.UnsupportedException e) {
        actual = Optional.of(e.feature());
      }
      assertEquals(
          UnsupportedFeature.of(method.getExecutable().getName()),
          actual,
          "unsupported feature used by the test");
    }
  }
}
