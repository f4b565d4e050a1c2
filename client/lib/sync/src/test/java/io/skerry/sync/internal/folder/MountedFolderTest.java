package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.folder.TestFolder.ATTRIBUTES;
import static io.skerry.sync.internal.folder.TestFolder.content;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.Scan;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.state.SyncState;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferListener;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests on special file systems. Skipped unless the user may mount them.
@Tag("e2e")
@ParameterizedClass
@EnumSource(DiskBackend.class)
@ResourceLock(TestFolder.LOCK)
class MountedFolderTest {
  @Parameter DiskBackend backend = DiskBackend.LINUX;

  private static final String TMPFS = "mount -t tmpfs -o size=4m tmpfs disk";
  private static final String EXFAT =
      "truncate -s 16M image; mkfs.exfat image && mount -t exfat-fuse -o loop image disk";
  @TempDir Path temp;

  private Path mount(String command) throws Exception {
    String output = TestFolder.shell(temp, "mkdir disk; " + command + " && echo ok || true");
    assumeTrue(output.endsWith("ok"), output);
    return temp.resolve("disk");
  }

  @AfterEach
  void unmount() throws Exception {
    TestFolder.shell(temp, "umount -l disk || true");
  }

  @Test
  void scenario1UnmountedDiskFailsTheIdentityCheck() throws Exception {
    try (TestFolder folder = new TestFolder(mount(TMPFS), backend)) {
      unmount();
      assertThrows(IOException.class, folder.endpoint::identity);
    }
  }

  @Test
  void otherMountIsUnknown(@TempDir Path state) throws Exception {
    // Java sees only the device, which a bind mount shares.
    mount(backend == DiskBackend.LINUX ? "mount --bind disk disk" : TMPFS);
    try (TestFolder folder = new TestFolder(temp, state, backend)) {
      assertEquals(
          Entry.Type.UNKNOWN, folder.endpoint.list("").getOrDefault("disk", Entry.ABSENT).type());
      assertEquals(Entry.Type.UNKNOWN, folder.endpoint.stat("disk/f").type());
    }
  }

  @Test
  void transferToADiskWithoutModesWarnsOnce() throws Exception {
    Path disk = mount(EXFAT);
    TestFolder.shell(temp, "mkdir -p tree/dir; echo 1 >tree/a; echo 2 >tree/dir/b");
    List<String> messages = new CopyOnWriteArrayList<>();
    var listener =
        new TransferListener() {
          @Override
          public void failed(Throwable failure) {
            messages.add(failure.toString());
          }

          @Override
          public void warned(String message) {
            messages.add(message.substring(0, message.indexOf(';')));
          }
        };
    var variables = Map.of("SKERRY_PORTABLE", backend == DiskBackend.LINUX ? "" : "1");
    var user = new ProcessEnvironment(variables, temp, temp.resolve("home"));
    var settings = new TransferSettings(2, PathFilter.ALL, Set.of());
    try (LocalStore store = new LocalStore(temp.resolve("cache"), false, user);
        Transfer transfer = new Transfer(store, store, settings, listener)) {
      transfer.copy(
          store.find(Location.of(temp + "/tree")).orElseThrow(), Location.of(disk + "/tree"));
    }
    assertEquals(List.of("the target disk stores no permissions"), messages);
    assertEquals("1\n2", TestFolder.shell(disk, "cat tree/a tree/dir/b"));
  }

  @Test
  void scenario6CaseInsensitiveDisk() throws Exception {
    Path disk = mount(EXFAT);
    try (TestFolder folder = new TestFolder(disk, backend)) {
      folder.apply("dir", new Operation.MakeDirectory(ATTRIBUTES));
      folder.apply("dir/file", content("1"));
      folder.apply("dir/file", content("2"));
      assertEquals(Entry.ABSENT, folder.endpoint.stat("dir/FILE"));
      assertEquals(Entry.ABSENT, folder.endpoint.stat("Dir/file"));
      for (String path : List.of("dir/File", "a:b", "é?", ".Skerry-Sync/x")) {
        IOException error =
            assertThrows(IOException.class, () -> folder.apply(path, Entry.ABSENT, content("x")));
        assertFalse(error instanceof StaleEntryException, path);
      }
      folder.apply("dir/file", new Operation.Move("dir/FILE"));
      folder.apply("dir", new Operation.Move("Dir"));
      try (Sink sink =
          folder.endpoint.create("Dir/FILE", folder.observe("Dir/FILE"), ATTRIBUTES, "")) {
        assertTrue(sink.reuse("Dir/FILE", folder.observe("Dir/FILE"), PieceIndex.EMPTY, 0, 1));
        sink.write(new byte[] {'3'}, 0, 1);
        assertEquals(ATTRIBUTES.mtime(), sink.commit().entry().attributes().mtime());
      }
      folder.endpoint.changes("");
      folder.endpoint.flush();
      assertEquals("Dir/FILE\n23", folder.shell("find * -type f; cat */*"));
      try (TestFolder other = new TestFolder(temp.resolve("other"));
          SyncState state = SyncState.inMemory()) {
        SyncPair pair = folder.pairWith(other, state);
        assertEquals(List.of(), pair.sync(Scan.RETRY).problems());
        other.shell("mv Dir/FILE Dir/file; printf a > x; printf b > X");
        assertEquals(1, pair.sync(Scan.RETRY).problems().size());
        assertEquals(0, pair.sync(Scan.RETRY).downloaded().changes());
        assertEquals("file", folder.shell("ls Dir"));
        assertEquals("23ab", other.shell("cat Dir/file x X"));
      }
    }
  }

  @Test
  void scenario9FullDiskEvictsLocalTrashAndNeverNamesAPartialFile() throws Exception {
    try (TestFolder folder = new TestFolder(mount(TMPFS).resolve("folder"), backend)) {
      String large = "x".repeat(3 << 20);
      folder.apply("old", folder.write("old", large), new Operation.Delete());
      folder.apply("f", content(large));
      assertThrows(IOException.class, () -> folder.apply("f", content("y" + large)));
      try (Sink sink = folder.endpoint.create("g", Entry.ABSENT, ATTRIBUTES, "tag")) {
        assertThrows(IOException.class, () -> sink.write(large.getBytes(UTF_8), 0, large.length()));
        assertThrows(IOException.class, sink::commit);
      }
      folder.apply("small", content("fits"));
      assertEquals(Set.of("f", "small"), folder.endpoint.list("").keySet());
      assertEquals(large, folder.read("f"));
    }
  }
}
