package io.skerry.testkit.contract;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.mount.MountProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The contract through mounts of alice and of bob, by the JDK's own provider.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("e2e")
@Requires(Feature.FUSE)
class MountContractTest {
  private Optional<Skerry> admin = Optional.empty();
  private Optional<MountProcess> alice = Optional.empty();
  private Optional<MountProcess> bob = Optional.empty();
  private Optional<MountProcess> other = Optional.empty();
  private Map<String, Integer> numbers = Map.of();

  @BeforeAll
  void mount(LocalCluster cluster, @TempDir Path directory) throws Exception {
    try (Skerry skerry = cluster.connect("alice")) {
      skerry.files().createDirectory("/demo/mounted", 0755);
    }
    admin = Optional.of(cluster.connect("admin"));
    admin.get().cluster().createNamespace(NamespaceSpec.of("mounted").withOwner("alice"));
    try (Skerry skerry = cluster.connect("bob")) {
      numbers = Map.of("bob", skerry.cluster().whoAmI().uid());
    }
    alice = Optional.of(mount(cluster, "alice", "/demo/mounted", directory.resolve("alice")));
    bob = Optional.of(mount(cluster, "bob", "/demo/mounted", directory.resolve("bob")));
    other = Optional.of(mount(cluster, "alice", "/mounted", directory.resolve("other")));
  }

  private static MountProcess mount(LocalCluster cluster, String user, String path, Path directory)
      throws Exception {
    return MountProcess.start(
        cluster, user, path, directory.resolve("folder"), directory.resolve("home"));
  }

  @AfterAll
  void unmount() {
    alice.ifPresent(MountProcess::close);
    bob.ifPresent(MountProcess::close);
    other.ifPresent(MountProcess::close);
    admin.ifPresent(Skerry::close);
  }

  /// The kernel's way to the files.
  @Nested
  class Mounted extends MultiUserContract {
    @Override
    protected FileSystemAdapter createAdapter(String name) throws Exception {
      Path made = alice.orElseThrow().dir().resolve(name);
      return at(Files.createDirectory(made));
    }

    @Override
    protected FileSystemAdapter asOtherUser(String name) {
      return at(bob.orElseThrow().dir().resolve(name));
    }

    private FileSystemAdapter at(Path directory) {
      return new PathDoor(directory, new KernelAcls(directory, numbers));
    }

    @Override
    protected String directoryInOtherNamespace() {
      return other.orElseThrow().dir().toString();
    }

    @Override
    protected void setQuota(String name, long bytes, long inodes) throws Exception {
      admin.orElseThrow().files().quotas().set("/demo/mounted/" + name, bytes, inodes);
    }

    @Override
    protected boolean supportsUnicodeNames() {
      return System.getProperty("sun.jnu.encoding", "").equals("UTF-8");
    }
  }
}
