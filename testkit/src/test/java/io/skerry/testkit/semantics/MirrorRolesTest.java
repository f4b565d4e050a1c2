package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LockSpec;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.StagedFile;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests what clients can do on the read-only side of a mirror.
@ExtendWith(SharedCluster.class)
class MirrorRolesTest {
  private static final String NAME = "roles-frozen";
  private static final String FILE = "/" + NAME + "/file";
  private static final String OTHER = "/" + NAME + "/other";

  private static MirrorSpec spec(String name, MirrorConfig.Role role) {
    return new MirrorSpec(
        name,
        name,
        name,
        role,
        new MirrorConfig.Peer("c", "far", "host:1"),
        "",
        MirrorConfig.Settings.DEFAULT,
        true,
        false);
  }

  private static void assertReadOnly(Executable... changes) {
    for (Executable change : changes) {
      SkerryException e = assertThrows(SkerryException.class, change);
      assertEquals(ErrorCode.READ_ONLY, e.errorCode(), e::toString);
      assertTrue(e.toString().contains("/far at host:1"), e::toString);
    }
  }

  private static void write(FileSystem files, String path) throws IOException {
    try (FileWriter writer = files.create(path, CreateOptions.defaults().overwriting())) {
      writer.write(new byte[3], 0, 3);
    }
  }

  @Test
  void freezingStopsEveryKindOfChange(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(NAME));
      admin
          .cluster()
          .updateNamespace(
              NAME,
              NamespaceSettings.of(NamespaceSetting.VERSIONS, 5)
                  .with(NamespaceSetting.TRASH, Duration.ofHours(1)));
      FileSystem files = admin.files();
      Mirrors mirrors = admin.cluster().mirrors();
      MirrorLink link = mirrors.create(spec(NAME, MirrorConfig.Role.PRIMARY));
      for (String path : List.of(FILE, FILE, OTHER)) {
        write(files, path);
      }
      files.delete(OTHER);
      files.access(FILE, 2);
      FileEditor editor = files.edit(FILE, CreateOptions.defaults().updating());
      editor.write(0, new byte[9], 0, 9);
      StagedFile staged = files.stage(OTHER, "tag", false);
      mirrors.update(link.withFrozen(MirrorConfig.FreezeReason.SWITCHOVER));
      try {
        assertReadOnly(
            editor::close,
            () -> staged.publish(EntryAttributes.ofMode(0644), false),
            () -> write(files, OTHER),
            () -> files.access(FILE, 2),
            () -> files.rename(FILE, OTHER, true),
            () -> files.deleteTree(FILE),
            () -> files.setMode(FILE, 0600),
            () -> files.cloneFile(FILE, OTHER, 0600),
            () -> files.trash().restore(files.trash().list("/" + NAME).iterator().next()),
            () -> files.versions().restore(FILE, files.versions().list(FILE).getLast().id()),
            () -> files.locks().tryAcquire(FILE, LockSpec.exclusive(0, 1)));
        var batch = List.of(NewEntry.directory(OTHER, EntryAttributes.ofMode(0755)));
        assertTrue(files.createAll(batch).toString().contains("frozen for a switchover"));
        assertTrue(files.locks().tryAcquire(FILE, LockSpec.shared(0, 1)).isPresent());
        assertEquals(3, files.stat(FILE).size());
      } finally {
        mirrors.delete(NAME, NAME);
      }
      write(files, OTHER);
    }
  }

  @Test
  void usersReadTheRecoveryPointAndSeeTheRole(LocalCluster cluster, @TempDir Path home)
      throws IOException {
    String name = "roles-replica";
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice"));
      Mirrors mirrors = admin.cluster().mirrors();
      mirrors.create(spec(name, MirrorConfig.Role.REPLICA));
      try {
        assertReadOnly(() -> write(admin.files(), "/roles-replica/f"));
        assertTrue(mirrors.acquire(name, name).held());
        write(admin.files(), "/roles-replica/f");
        var point = new MirrorRecoveryPoint("mirror-1", Instant.ofEpochSecond(60, 7));
        mirrors.commitRecoveryPoint(name, name, point, Set.of());
        assertEquals(3, alice.files().stat("/roles-replica/.snapshots/mirror-1/f").size());
        assertTrue(
            mirrors.list().stream().anyMatch(it -> it.recoveryPoint().equals(Optional.of(point))));
        assertEquals(
            ErrorCode.ROLE_REFUSED,
            assertThrows(SkerryException.class, () -> alice.cluster().mirrors().list())
                .errorCode());
        CliRun cli = CliRun.of(cluster, home, List.of("alice"));
        assertTrue(cli.succeed("namespace", "show", name).contains(name + ", replica"));
        assertTrue(cli.succeed("explain", name).contains("recovery point 1970-01-01T00:01:00Z"));
      } finally {
        mirrors.delete(name, name);
      }
    }
  }
}
