package io.skerry.testkit.contract;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.mount.MountProcess;
import io.skerry.testkit.support.CliRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs the file system contract against FUSE mounts of two users.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("e2e")
@Requires(Feature.FUSE)
class MountContractTest {
  private Optional<Skerry> admin = Optional.empty();
  private Optional<MountProcess> alice = Optional.empty();
  private Optional<MountProcess> bob = Optional.empty();
  private Optional<MountProcess> otherNamespace = Optional.empty();
  private Map<String, Integer> uids = Map.of();

  @BeforeAll
  void mount(LocalCluster cluster, @TempDir Path directory) throws Exception {
    try (Skerry skerry = cluster.connect("alice")) {
      skerry.files().createDirectory("/demo/" + name(), 0755);
    }
    admin = Optional.of(cluster.connect("admin"));
    admin.get().cluster().createNamespace(TestNamespaces.plain(name()).withOwner("alice"));
    try (Skerry skerry = cluster.connect("bob")) {
      uids = Map.of("bob", skerry.cluster().whoAmI().uid());
    }
    alice = Optional.of(mount(cluster, "alice", "/demo/" + name(), directory.resolve("alice")));
    bob = Optional.of(mount(cluster, "bob", "/demo/" + name(), directory.resolve("bob")));
    otherNamespace = Optional.of(mount(cluster, "alice", "/" + name(), directory.resolve("other")));
  }

  /// Returns the mount option that selects the mode under test.
  String mode() {
    return "rw";
  }

  private String name() {
    return "mounted-" + mode();
  }

  private MountProcess mount(LocalCluster cluster, String user, String path, Path directory)
      throws Exception {
    CliRun cli =
        CliRun.of(cluster, Files.createDirectories(directory.resolve("home")), List.of(user));
    return MountProcess.start(cli, directory.resolve("mount"), "-o", mode(), path);
  }

  @AfterAll
  void unmount() {
    alice.ifPresent(MountProcess::close);
    bob.ifPresent(MountProcess::close);
    otherNamespace.ifPresent(MountProcess::close);
    admin.ifPresent(Skerry::close);
  }

  /// Accesses the mounts through the JDK's default provider.
  @Nested
  class Mounted extends MultiUserContract {
    @Override
    protected FileSystemAdapter createAdapter(String name) throws Exception {
      Path directory = alice.orElseThrow().dir().resolve(name);
      return adapter(Files.createDirectory(directory));
    }

    @Override
    protected FileSystemAdapter asOtherUser(String name) {
      return adapter(bob.orElseThrow().dir().resolve(name));
    }

    private FileSystemAdapter adapter(Path directory) {
      return new PathAdapter(directory, new XattrAclAdapter(directory, uids));
    }

    @Override
    protected String directoryInOtherNamespace() {
      return otherNamespace.orElseThrow().dir().toString();
    }

    @Override
    protected void setQuota(String name, long bytes, long inodes) throws Exception {
      admin.orElseThrow().files().quotas().set("/demo/" + name() + "/" + name, bytes, inodes);
    }

    @Override
    protected boolean supportsUnicodeNames() {
      return System.getProperty("sun.jnu.encoding", "").equals("UTF-8");
    }
  }
}
