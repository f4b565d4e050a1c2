package io.skerry.metadata.rpc.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.coordination.delegation.ReadSet;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.metadata.store.StoreView;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P2, P5: a cached listing page is indistinguishable from one read from the store.
final class P2ListingCacheTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("test", 1, 7);
  private static final int FILES = 4 * ListingCache.MIN_ENTRIES;
  private static final RootGroupSnapshot ROOT = new RootGroupSnapshot(1, new MemoryStore());
  private static final ListDirectory ALL = listing(ALICE);

  private final ListingCache cache = new ListingCache(1 << 24);
  private final MetadataFixture fixture = new MetadataFixture();

  @TempDir private Path directory;
  private MetadataStore store;

  @BeforeEach
  void fill() {
    for (String dir : List.of("listed", "other")) {
      fixture.mkdir(ALICE, dir, 0704);
      for (int i = 0; i < FILES; i++) {
        fixture.createFile(ALICE, dir + "/" + i, 0644);
      }
    }
    store = open("store");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void pageIsCachedOnSecondReadAndSurvivesUnrelatedChanges() throws RejectedException {
    ListReply first = list(ALL);
    ListReply second = list(ALL);

    run(store, new Truncate(fixture.tick(), ALICE, at("other/" + (FILES - 1)), 5));

    assertNotSame(first.getEntries(0), second.getEntries(0));
    assertSame(second.getEntries(0), list(ALL).getEntries(0));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void pageMatchesEachViewsSnapshot(long seed) throws RejectedException {
    Random random = new Random(seed);
    for (int step = 0; step < 200; step++) {
      ListDirectory query =
          new ListDirectory(
              ALICE,
              at("listed"),
              Optional.of(new Name("2")).filter(any -> random.nextBoolean()),
              random.nextBoolean() ? ListingCache.MIN_ENTRIES : 2 * FILES,
              random.nextBoolean());
      try (StoreView before = store.view()) {
        list(query);
        run(store, change(random));
        list(query);
        list(query, before, ROOT);
      }
    }
  }

  private Command change(Random random) {
    long now = fixture.tick();
    return switch (random.nextInt(5)) {
      case 0 -> new Unlink(now, ALICE, randomTarget(random));
      case 1 -> new MakeDirectory(now, ALICE, randomTarget(random), Mode.of(0755));
      case 2 -> new MakeLink(now, ALICE, randomTarget(random), randomTarget(random));
      case 3 ->
          new Rename(
              now, ALICE, randomTarget(random), randomTarget(random), Rename.RenameMode.EXCHANGE);
      default -> new Truncate(now, ALICE, randomTarget(random), random.nextInt(100));
    };
  }

  private static FileTarget randomTarget(Random random) {
    return at((random.nextBoolean() ? "listed/" : "other/") + random.nextInt(3 * FILES / 2));
  }

  @Test
  void loadingCheckpointInvalidatesPages() throws IOException, RejectedException {
    warmCache();

    try (MetadataStore leader = open("leader")) {
      run(leader, new Unlink(fixture.tick(), ALICE, at("listed/0")));
      leader.checkpoint(directory.resolve("checkpoint"));
    }
    assertTrue(store.load(directory.resolve("checkpoint")));

    assertEquals(FILES - 1, list(ALL).getEntriesCount());
  }

  @Test
  void userGroupNamesAreCurrent() throws RejectedException {
    warmCache();
    MemoryStore root = new MemoryStore();
    root.commit(2, List.of(new Change.Put(new UserGroup("staff", ALICE.gid()))));

    try (StoreView view = store.view()) {
      ListReply reply = list(ALL, view, new RootGroupSnapshot(2, root));
      assertEquals("staff", reply.getEntries(0).getAttributes().getGroup());
    }
  }

  @Test
  void callerWithoutSearchPermissionGetsNoAttributes() throws RejectedException {
    warmCache();

    try (StoreView view = store.view()) {
      RejectedException rejection =
          assertThrows(
              RejectedException.class, () -> cache.list(listing(BOB), view, view.index(), ROOT));
      assertEquals(ErrorCode.PERMISSION_DENIED, rejection.code());
    }
    ListReply names = list(new ListDirectory(BOB, at("listed"), Optional.empty(), FILES, true));
    assertEquals(0, names.getEntries(0).getAttributes().getMode());
  }

  private static ListDirectory listing(Caller caller) {
    return new ListDirectory(caller, at("listed"), Optional.empty(), FILES, /* namesOnly= */ false);
  }

  private void warmCache() throws RejectedException {
    list(ALL);
    assertSame(list(ALL).getEntries(0), list(ALL).getEntries(0));
  }

  private ListReply list(ListDirectory query) throws RejectedException {
    try (StoreView view = store.view()) {
      return list(query, view, ROOT);
    }
  }

  /// Lists through the cache and asserts that the reply and its delegation keys match an uncached
  /// read.
  private ListReply list(ListDirectory query, StoreView view, RootGroupSnapshot root)
      throws RejectedException {
    ReadSet uncached = new ReadSet(view);
    ReadSet cached = new ReadSet(view);
    ListReply reply = cache.list(query, cached, view.index(), root);
    assertEquals(
        Replies.page(
            query.execute(uncached),
            new Viewer(uncached, query.caller(), root),
            view.index(),
            query.namesOnly()),
        reply);
    assertEquals(uncached.dependencies(), cached.dependencies());
    return reply;
  }

  private MetadataStore open(String name) {
    MetadataStore opened = MetadataStore.open(directory.resolve(name), IDENTITY);
    commit(opened, fixture.store().rows().stream().<Change>map(Change.Put::new).toList());
    return opened;
  }

  private static void run(MetadataStore target, Command command) {
    try (StoreView view = target.view()) {
      Batch batch = new Batch(view);
      batch.execute(new Submission(ALICE, Optional.empty(), command));
      commit(target, batch.changes());
    }
  }

  private static void commit(MetadataStore target, List<Change> changes) {
    target.commit(target.appliedIndex() + 1, LogEntryCodec.entry(IDENTITY, changes).changes());
  }
}
