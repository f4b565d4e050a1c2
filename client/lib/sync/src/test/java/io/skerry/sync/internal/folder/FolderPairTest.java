package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.disk.DiskBackend;
import io.skerry.sync.MassDeletion;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import io.skerry.sync.internal.engine.SyncPair;
import io.skerry.sync.internal.engine.pair.SyncOptions;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The scenarios on the Linux backend, and those that need it.
class FolderPairTest extends FolderPairScenarios {
  @Override
  DiskBackend localBackend() {
    return DiskBackend.LINUX;
  }

  @Test
  void aFileWaitsWhileItIsBeingWritten() throws Exception {
    List<String> notices = new ArrayList<>();
    try (OutputStream out = Files.newOutputStream(local.root.resolve("open"))) {
      out.write('a');
      local.write("closed", "x");
      assertEquals(
          List.of(Problem.Kind.BUSY), sync().problems().stream().map(Problem::kind).toList());
      assertEquals("closed d g", remote.shell("echo *"));
      out.write('b');
      SyncListener closer =
          new SyncListener() {
            @Override
            public void notice(String message) {
              notices.add(message);
              assertDoesNotThrow(out::close);
            }
          };
      SyncPair pair =
          new SyncPair(local.endpoint, remote.endpoint, state, SyncOptions.defaults("pc"), closer);
      assertTrue(pair.syncOnce(MassDeletion.HOLD).isComplete());
    }
    assertEquals(1, notices.size());
    assertEquals("ab", remote.read("open"));
  }

  @Test
  void anIdleOpenDatabaseIsNeitherReplacedNorDeleted() throws Exception {
    local.shell(
        "printf 'SQLite format 3\\0' >places; truncate -s 4096 places plain; echo 1 >vm.qcow2");
    sync();
    remote.shell("echo 2 | tee places plain >places-wal; rm vm.qcow2");

    try (var places = FileChannel.open(local.root.resolve("places"), StandardOpenOption.WRITE);
        var image = FileChannel.open(local.root.resolve("vm.qcow2"), StandardOpenOption.WRITE);
        var plain = FileChannel.open(local.root.resolve("plain"), StandardOpenOption.WRITE)) {
      assertEquals(List.of("places", "places-wal", "vm.qcow2"), waitingPaths());
      assertEquals("d g places plain vm.qcow2 2", local.shell("echo * $(cat plain)"));
      assertEquals(List.of(4096L, 2L, 4096L), List.of(places.size(), image.size(), plain.size()));
    }
  }

  @Test
  void aDatabaseThatIsADirectoryWaitsAsAWhole() throws Exception {
    local.shell("mkdir -p db/archive; cd db; echo 1 >CURRENT; touch LOCK 1.sst");
    sync();

    try (OutputStream lock =
        Files.newOutputStream(local.root.resolve("db/LOCK"), StandardOpenOption.APPEND)) {
      lock.write('1');
      local.shell("cd db; echo 2 | tee CURRENT >archive/2.log; rm 1.sst");
      assertEquals(
          List.of("db/1.sst", "db/CURRENT", "db/LOCK", "db/archive/2.log"), waitingPaths());
    }
    assertEquals(List.of(), waitingPaths());
    assertEquals("2\n", remote.read("db/CURRENT"));
  }

  @Test
  @Tag("e2e") // needs setfacl
  void localAclsNeitherWidenNorAreWidened() throws Exception {
    assumeTrue(!local.shell("command -v setfacl || true").isBlank(), "setfacl is not installed");
    local.shell("echo x > masked; chmod 600 masked; setfacl -m u:4242:rw masked");
    local.shell("setfacl -m d:u:4242:r,d:g::-,d:o::- d; setfacl -m u:4242:rw,m::r g");
    remote.shell("umask 022; echo x > d/new; mkdir d/sub; chmod 664 g");
    sync();
    assertEquals("600", remote.shell("stat -c %a masked"));
    assertEquals("640\n740\n644", local.shell("stat -c %a d/new d/sub g"));
  }
}
