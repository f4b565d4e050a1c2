package io.skerry.testkit.contract;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Runs the file system contract against the client library and the `java.nio.file` provider, and
/// against the JDK's default provider to validate the contract itself.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrontEndContractTest {
  private Optional<LocalCluster> cluster = Optional.empty();
  private Skerry admin;
  private Skerry alice;
  private Skerry bob;
  private FileSystem aliceFileSystem;
  private FileSystem bobFileSystem;

  @BeforeAll
  void connect(LocalCluster shared) throws Exception {
    cluster = Optional.of(shared);
    alice = shared.connect("alice");
    bob = shared.connect("bob");
    aliceFileSystem = openFileSystem(shared, "alice");
    bobFileSystem = openFileSystem(shared, "bob");
    admin = shared.connect("admin");
    admin.cluster().createNamespace(TestNamespaces.plain("contract").withOwner("alice"));
    alice.files().createDirectories("/demo/contract/library", 0755);
    alice.files().createDirectory("/demo/contract/nio", 0755);
  }

  private static FileSystem openFileSystem(LocalCluster cluster, String user) throws Exception {
    return FileSystems.newFileSystem(
        URI.create("skerry://" + user + "-at-contract/"),
        Map.of("client", cluster.config(user, "a")));
  }

  @AfterAll
  void stop() throws Exception {
    aliceFileSystem.close();
    bobFileSystem.close();
    alice.close();
    bob.close();
    admin.close();
  }

  /// The client library.
  @Nested
  class Library extends MultiUserContract {
    @Override
    protected FileSystemAdapter createAdapter(String directory) throws Exception {
      alice.files().createDirectory("/demo/contract/library/" + directory, 0755);
      return new LibraryAdapter(alice.files(), "/demo/contract/library/" + directory);
    }

    @Override
    protected FileSystemAdapter asOtherUser(String directory) {
      return new LibraryAdapter(bob.files(), "/demo/contract/library/" + directory);
    }

    @Override
    protected void setQuota(String directory, long bytes, long inodes) throws Exception {
      admin.files().quotas().set("/demo/contract/library/" + directory, bytes, inodes);
    }

    @Override
    protected String directoryInOtherNamespace() {
      return "/contract";
    }
  }

  /// Skerry's `java.nio.file` provider.
  @Nested
  class Nio extends MultiUserContract {
    @Override
    protected FileSystemAdapter createAdapter(String directory) throws Exception {
      return new PathAdapter(
          Files.createDirectory(aliceFileSystem.getPath("/demo/contract/nio", directory)));
    }

    @Override
    protected FileSystemAdapter asOtherUser(String directory) {
      return new PathAdapter(bobFileSystem.getPath("/demo/contract/nio", directory));
    }

    @Override
    protected void setQuota(String directory, long bytes, long inodes) throws Exception {
      admin.files().quotas().set("/demo/contract/nio/" + directory, bytes, inodes);
    }

    @Override
    protected String directoryInOtherNamespace() {
      return "/contract";
    }
  }

  /// Features specific to `java.nio.file`.
  @Nested
  class NioSpecific extends NioFeatures {
    @Override
    Path root() {
      return aliceFileSystem.getPath("/demo/contract");
    }

    @Override
    Path otherNamespace() {
      return aliceFileSystem.getPath("/contract");
    }

    @Override
    Path asBob(Path path) {
      return bobFileSystem.getPath(path.toString());
    }

    @Override
    LocalCluster cluster() {
      return cluster.orElseThrow();
    }
  }

  /// The JDK's provider on the local disk.
  @Nested
  class Reference extends NameContract {
    @TempDir(factory = BuildDirectoryFactory.class)
    private Path disk = Path.of("");

    @Override
    protected FileSystemAdapter createAdapter(String directory) throws Exception {
      return new PathAdapter(Files.createDirectory(disk.resolve(directory)));
    }

    @Override
    protected boolean supportsUnicodeNames() {
      return System.getProperty("sun.jnu.encoding", "").equals("UTF-8");
    }
  }

  /// Creates temporary directories under `target`. The system default is often a tmpfs, which may
  /// not support extended attributes.
  static final class BuildDirectoryFactory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(Files.createDirectories(Path.of("target")), "contract-");
    }
  }
}
