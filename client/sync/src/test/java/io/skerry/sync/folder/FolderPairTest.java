package io.skerry.sync.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.sync.engine.SyncListener;
import io.skerry.sync.engine.SyncOptions;
import io.skerry.sync.engine.SyncPair;
import io.skerry.sync.engine.SyncReport;
import io.skerry.sync.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The engine between two real folders.
class FolderPairTest {
  @TempDir Path temp;
  private TestFolder local;
  private TestFolder remote;
  private SyncState state;

  @BeforeEach
  void open() throws IOException {
    local = new TestFolder(temp.resolve("local"));
    remote = new TestFolder(temp.resolve("remote"));
    state = SyncState.inMemory();
    local.write("d/f", "one");
    local.write("g", "two");
    sync();
  }

  @AfterEach
  void close() throws IOException {
    state.close();
    local.close();
    remote.close();
  }

  private SyncReport sync() throws IOException {
    return local.pairWith(remote, state).sync(SyncPair.Scan.RETRY);
  }

  @Test
  void scenario1MissingRootDeletesNothing() throws Exception {
    local.shell("rm -r .skerry-sync d");
    assertThrows(IOException.class, this::sync);
    assertEquals("one", remote.read("d/f"));
  }

  @Test
  void scenario2ReplacedRootDoesNotUseTheOldBase() throws Exception {
    TestFolder.shell(temp, "mv local old; cp -a old local; rm -r local/d");
    assertThrows(IOException.class, this::sync);
    local.reopen();
    sync();
    assertEquals("one", local.read("d/f"));
  }

  @Test
  void scenario3UnreadableDirectoryIsNotADeletion() throws Exception {
    remote.unprivileged(() -> {});
    for (String mode : List.of("000", "400", "100")) {
      local.shell("chmod " + mode + " d");
      local.unprivileged(() -> assertFalse(sync().isComplete()));
      local.shell("chmod 755 d");
      assertEquals("one", remote.read("d/f"));
    }
  }

  @Test
  void watchedFoldersConvergeAfterEachKindOfChange() throws Exception {
    local.endpoint.watch(() -> {});
    remote.endpoint.watch(() -> {});
    Files.write(local.root.resolve("large"), TestFolder.random(6 << 20));
    SyncPair pair =
        new SyncPair(
            local.endpoint,
            remote.endpoint,
            state,
            SyncOptions.defaults("laptop"),
            SyncListener.NONE);
    String listing = "find * -printf '%p %y %m %l\\n' -type f -exec cksum {} + | sort";
    for (String script :
        List.of(
            "mkdir -p many/x; for i in $(seq 300); do echo $i > many/x/$i; done",
            "echo more >> large",
            "mv d e; echo edit > e/f",
            "mv g h; chmod 700 h",
            "touch -d 2020-01-01 h",
            "echo mine > h; echo theirs > ../remote/h",
            "rm -r e; ln -s many e",
            "rm e h; mkdir e h; cp large h; ln large e",
            "echo back > ../remote/h/new; rm ../remote/large")) {
      local.shell(script);
      assertEquals(List.of(), pair.sync(SyncPair.Scan.CHANGES).problems(), script);
      assertEquals(local.shell(listing), remote.shell(listing), script);
      SyncReport again = pair.sync(SyncPair.Scan.CHANGES);
      assertEquals(0, again.uploaded().changes() + again.downloaded().changes(), script);
    }
    assertEquals(List.of("mine\n"), remote.conflictCopies("h"));
  }
}
