package io.skerry.metadata.command.identity;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.MentionedId;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.rules.account.IdChange;
import io.skerry.metadata.rules.account.Mentions;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FormatLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// P5: a data group knows every ID in its files, and replaces one wherever it gives access.
final class P5FileOwnersTest {
  private static final int NEW_UID = 7000;
  private static final Caller RENUMBERED =
      new Caller("user/alice", NEW_UID, ALICE.gid(), ALICE.groups(), false);
  private static final IdChange TO_BOB = new IdChange(1000, 1001, 1000, 1001, List.of(1001, 3000));

  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture versions = new VersionFixture(fixture);
  private final HistoryFixture history = new HistoryFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);

  @AfterEach
  void assertConsistent() {
    FsckScan scan = new FsckScan(fixture.store());
    while (!scan.isFinished()) {
      assertEquals(List.of(), scan.step(10_000));
    }
  }

  private void chown(String path, int uid, int gid) {
    OptionalLong noTime = OptionalLong.empty();
    var change =
        new AttributeChange(
            OptionalInt.empty(),
            OptionalInt.of(uid),
            OptionalInt.of(gid),
            noTime,
            noTime,
            false,
            false);
    fixture.runOk(new SetAttributes(fixture.tick(), ADMIN, at(path), change));
  }

  private SetAcl setAcl(String path, int others, Acl.Entry... named) {
    List<Acl.Entry> entries = new ArrayList<>(List.of(named));
    entries.add(new Acl.Entry(Acl.Tag.OWNER, 0, 7));
    entries.add(new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 0));
    entries.add(new Acl.Entry(Acl.Tag.MASK, 0, 7));
    entries.add(new Acl.Entry(Acl.Tag.OTHER, 0, others));
    return new SetAcl(fixture.tick(), ADMIN, at(path), false, entries);
  }

  private static Acl.Entry user(int uid, int permissions) {
    return new Acl.Entry(Acl.Tag.USER, uid, permissions);
  }

  private boolean may(Caller caller, String path, int bits) {
    try {
      var _ = new Lookup(caller, at(path), bits).execute(fixture.store());
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  /// Returns the number of commands.
  private int reassign(IdChange change) {
    int commands = 0;
    Optional<RowKey<?>> next = Optional.empty();
    do {
      ReassignFiles.Step step = ReassignFiles.plan(fixture.store(), NAMESPACE, change, next);
      fixture.runOk(new ReassignFiles(fixture.tick(), ADMIN, NAMESPACE, change, step.keys()));
      commands++;
      next = step.next();
    } while (next.isPresent());
    return commands;
  }

  private void setFormat(int level) {
    fixture.runOk(state -> {
      state.put(state.clusterIdentity().withFormatLevel(level));
      return Outcome.done();
    });
  }

  private Set<String> mentioned(int maxRows) {
    Set<String> ids = new TreeSet<>();
    assertTrue(
        Mentions.read(
            fixture.store(), maxRows, it -> ids.add((it.isGroup() ? "g" : "u") + it.id())));
    return ids;
  }

  @Test
  void theIndexHasTheIdsFromBeforeAndAfterAnUpgrade() {
    setFormat(FormatLevel.INITIAL);
    List<MentionedId> before = fixture.store().all(MentionedId.class);
    for (int i = 0; i < 2_100; i++) {
      fixture.createFile(ALICE, "f" + i, 0600);
    }
    chown("f2099", 11, 12);
    fixture.runOk(setAcl("f0", 0, user(13, 4), new Acl.Entry(Acl.Tag.GROUP, 14, 4)));
    chown("f1", 15, 15);
    history.snapshot("kept");
    fixture.runOk(new DeleteTree(fixture.tick(), ADMIN, at("f1"), true));
    versions.settle();
    fixture.runOk(new ScanMentions());
    assertEquals(before, fixture.store().all(MentionedId.class));
    Set<String> expected =
        new TreeSet<>(Set.of("u11", "g12", "u13", "g14", "u15", "g15", "u1000", "g1000"));
    assertEquals(expected, mentioned(10_000));
    assertFalse(Mentions.read(fixture.store(), 1, _ -> {}));

    setFormat(FormatLevel.NEWEST);
    fixture.runOk(new ScanMentions());
    chown("f2", 16, 17);
    fixture.runOk(setAcl("f3", 0, user(18, 4)));
    while (Mentions.isScanDue(fixture.store())) {
      fixture.runOk(new ScanMentions());
    }
    expected.addAll(List.of("u16", "g17", "u18"));
    assertEquals(expected, mentioned(0));
  }

  @Test
  void anHeirGetsFilesTrashAndHistoryInBoundedSteps() {
    trash.setRetention(3_600);
    fixture.mkdir(ALICE, "own", 0700);
    for (int i = 0; i < 600; i++) {
      fixture.createFile(ALICE, "own/" + i, 04700);
    }
    versions.save("own/saved", 10, 20);
    history.snapshot("kept");
    trash.remove(ALICE, "own/0");

    assertTrue(reassign(TO_BOB) > 2);
    assertEquals(
        new Inode.Ownership(1001, 1001, 0700, ModeOrigin.REQUESTED),
        fixture.stat("own/599").ownership());
    assertEquals(2, versions.list(BOB, "own/saved").size());
    assertEquals(List.of(1, 0), List.of(trash.list(BOB, "").size(), trash.list(ALICE, "").size()));
    for (String path : List.of("own/1", ".snapshots/kept/own/0", ".snapshots/kept/own/1")) {
      assertEquals(List.of(true, false), List.of(may(BOB, path, 4), may(ALICE, path, 4)), path);
    }
  }

  @Test
  void aTransferMovesGrantsButNoExclusions() {
    List.of("granted", "excluded", "heirExcluded", "limited")
        .forEach(it -> fixture.createFile(ADMIN, it, 0600));
    fixture.runOk(setAcl("granted", 0, user(1000, 4), user(1001, 2)));
    fixture.runOk(setAcl("excluded", 4, user(1000, 0)));
    fixture.runOk(setAcl("heirExcluded", 0, user(1000, 6), user(1001, 0)));
    fixture.runOk(setAcl("limited", 0, user(1000, 4), new Acl.Entry(Acl.Tag.GROUP, 3000, 6)));

    reassign(TO_BOB);
    assertTrue(may(BOB, "granted", 6) && may(BOB, "excluded", 4) && may(BOB, "limited", 6));
    assertFalse(may(ALICE, "granted", 4) || may(ALICE, "excluded", 4) || may(ALICE, "limited", 2));
    assertFalse(may(BOB, "heirExcluded", 4));
  }

  @Test
  void renumberingChangesNobodysAccess() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    trash.setRetention(3_600);
    List<String> paths = List.of("a", "b", "a/x", "a/y", "b/x", "b/y");
    List<String> roots = new ArrayList<>(List.of(""));
    for (int step = 0; step < 400; step++) {
      var _ = fixture.submit(randomChange(random, paths));
      if (step % 40 == 39) {
        history.snapshot("s" + step);
        roots.add(".snapshots/s" + step + "/");
      }
    }
    Function<Caller, List<Object>> access =
        caller -> {
          List<Object> seen = new ArrayList<>(trash.list(caller, ""));
          roots.forEach(root -> paths.forEach(it -> seen.add(may(caller, root + it, 4))));
          return seen;
        };
    List<List<Object>> before = Stream.of(ALICE, BOB).map(access).toList();

    reassign(IdChange.renumbering(1000, NEW_UID));
    assertEquals(before, Stream.of(RENUMBERED, BOB).map(access).toList(), "-Dseed=" + seed);
    for (Row row : fixture.store().rows()) {
      if (!(row instanceof Namespace)) {
        Mentions.of(row, it -> assertTrue(it.isGroup() || it.id() != 1000, row::toString));
      }
    }
  }

  private Submission randomChange(Random random, List<String> paths) {
    Caller caller = random.nextBoolean() ? ALICE : BOB;
    String path = paths.get(random.nextInt(paths.size()));
    FileTarget other = at(paths.get(random.nextInt(paths.size())));
    int mode = 0700 | random.nextInt(0100);
    Command command =
        switch (random.nextInt(6)) {
          case 0 -> new DeleteTree(fixture.tick(), caller, at(path), random.nextBoolean());
          case 1 -> new Rename(fixture.tick(), caller, at(path), other, Rename.RenameMode.REPLACE);
          case 2 -> setAcl(path, mode & 7, user(1000 + random.nextInt(2), random.nextInt(8)));
          default ->
              path.contains("/")
                  ? fixture.create(caller, path, mode, new AllocationRequest(0, 0, 0, List.of(), 0))
                  : new MakeDirectory(fixture.tick(), caller, at(path), Mode.of(mode));
        };
    return new Submission(caller, Optional.empty(), command);
  }
}
