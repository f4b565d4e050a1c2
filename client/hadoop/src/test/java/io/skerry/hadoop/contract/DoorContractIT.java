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

/// The contract of all doors through Hadoop's interface, as far as that goes.
@ExtendWith(DoorContractIT.AsFarAsItGoes.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DoorContractIT extends MultiUserContract {
  private static final Path DIR = new Path("/demo/doors");
  private static final FsPermission OPEN = new FsPermission((short) 0755);

  /// Hadoop's quotas count all of them.
  private static final int REPLICAS = 3;

  private Optional<HadoopDoor> alice = Optional.empty();
  private Optional<HadoopDoor> bob = Optional.empty();

  @BeforeAll
  void connect() throws Exception {
    alice = Optional.of(connect("alice"));
    bob = Optional.of(connect("bob"));
  }

  private static FileSystem files(String user) throws Exception {
    Configuration configuration = TestCluster.configuration(TestCluster.WHOLE);
    configuration.set("fs.skerry.identity", user);
    return FileSystem.newInstance(configuration);
  }

  private static HadoopDoor connect(String user) throws Exception {
    FileSystem files = files(user);
    return new HadoopDoor(files, FileContext.getFileContext(files.getUri(), files.getConf()), DIR);
  }

  @AfterAll
  void close() throws Exception {
    alice.orElseThrow().files().delete(DIR, true);
    alice.orElseThrow().files().close();
    bob.orElseThrow().files().close();
  }

  @Override
  protected FileSystemAdapter createAdapter(String directory) throws Exception {
    HadoopDoor made = alice.orElseThrow().in(new Path(DIR, directory));
    made.files().mkdirs(made.root(), OPEN);
    return made;
  }

  @Override
  protected FileSystemAdapter asOtherUser(String directory) {
    return bob.orElseThrow().in(new Path(DIR, directory));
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

  /// Each test must end where {@link Beyond} says, and nowhere before or after.
  static final class AsFarAsItGoes implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext unused)
        throws Throwable {
      Optional<Beyond> end = Optional.empty();
      try {
        test.proceed();
      } catch (Beyond.Reached reached) {
        end = Optional.of(reached.what());
      }
      assertEquals(Beyond.of(method.getExecutable().getName()), end, "where the test ends");
    }
  }
}
