package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.testkit.cluster.TestNamespaces;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Reads `.snapshots` through the kernel.
class MountSnapshotsTest extends MountFixture {
  private static final String MUTATIONS =
      """
      os.chdir('.snapshots/s/d')
      print({call('open', b'f', os.O_WRONLY), call('open', b'f', os.O_TRUNC),
        call('creat', b'new', 0o644), call('mkdir', b'../../new', 0o755), call('unlink', b'f'),
        call('rmdir', b'../../s'), call('chmod', b'f', 0o600), call('truncate', b'f', long(0)),
        call('utimes', b'f', None), call('access', b'f', os.W_OK), call('symlink', b'f', b'l'),
        call('link', b'f', b'../../../x'), call('rename', b'f', b'../../../x'),
        call('setxattr', b'f', b'user.a', b'1', long(1), 0)})
      """;

  @Test
  void mirrorReplicaIsReadOnly() throws Exception {
    String name = "mounted-replica";
    remote = "/" + name;
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice"));
      Mirrors mirrors = admin.cluster().mirrors();
      MirrorLink link =
          mirrors.create(
              new MirrorSpec(
                  name,
                  name,
                  name,
                  MirrorConfig.Role.PRIMARY,
                  new MirrorConfig.Peer("c", "far", ""),
                  "",
                  MirrorConfig.Settings.DEFAULT,
                  true,
                  false));
      try {
        Path dir = mount("one").dir();
        Files.writeString(Files.createDirectories(dir.resolve("a/s/d")).resolve("f"), "old");
        mirrors.update(link.withRole(MirrorConfig.Role.REPLICA, 1));
        assertEquals("{'EROFS'}", python(dir, MUTATIONS.replace(".snapshots", "a")));
        assertEquals("old", Files.readString(dir.resolve("a/s/d/f")));
      } finally {
        mirrors.delete(name, name);
      }
    }
  }

  @Test
  void snapshotsAreHiddenReadOnlyAndNeverStale() throws Exception {
    remote = "/mounted-snapshots";
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(remote.substring(1)).withOwner("alice"));
    }
    Path dir = mount("one").dir();
    Path old = dir.resolve(".snapshots/s/d/f");
    Path live = Files.createDirectory(dir.resolve("d")).resolve("f");
    Files.write(live, bytes(2_000_000));
    assertFalse(Files.exists(old));
    files().snapshots().create(remote, "s");
    assertFalse(Files.isSameFile(old, live));
    Files.writeString(live, "new");

    assertEquals("d\ns", shell(dir, "ls -A; ls -A .snapshots"));
    assertEquals(
        dir.toRealPath() + "/.snapshots/s/d", shell(dir, "cd .snapshots/s/d && env pwd -P"));
    assertEquals("{'EROFS'}", python(dir, MUTATIONS));
    assertEquals("", shell(dir, "cp -a .snapshots/s copy && diff -r .snapshots/s copy"));
    assertArrayEquals(bytes(2_000_000), Files.readAllBytes(old));

    files().snapshots().rename(remote, "s", "t");
    assertFalse(Files.exists(old));
    files().snapshots().create(remote, "s");
    assertEquals("new", Files.readString(old));
    assertEquals("", shell(dir, "cp .snapshots/t/d/f d/f"));
    files().snapshots().delete(remote, "s");
    files().snapshots().create(remote, "s");
    assertArrayEquals(bytes(2_000_000), Files.readAllBytes(old));
  }
}
