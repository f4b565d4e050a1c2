package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.simulation.ObjectFixture.BUCKET;
import static io.skerry.metadata.simulation.ObjectFixture.assertFails;
import static io.skerry.metadata.simulation.ObjectFixture.ids;
import static io.skerry.metadata.simulation.ObjectFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.object.DeleteObject;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.object.HeadObject;
import io.skerry.metadata.query.object.KeyRange;
import io.skerry.metadata.query.object.ListObjects;
import io.skerry.metadata.rules.object.ObjectTarget;
import io.skerry.metadata.rules.object.WriteCondition;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how S3 keys map to files, and how they are listed.
class ObjectsTest {
  /// Characters on both sides of `/`, and two whose order differs between UTF-8 and UTF-16.
  private static final List<String> LETTERS =
      List.of("a", "a", "-", ".b", "0", "/", "/", "\uff5e", "\ud83d\ude00");

  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);
  private final ObjectFixture objects = new ObjectFixture(fixture);

  @AfterEach
  void checkInvariants() {
    objects.check();
  }

  private static String text(Random random, int maxLength) {
    return random
        .ints(random.nextInt(maxLength + 1), 0, LETTERS.size())
        .mapToObj(LETTERS::get)
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void listingsMatchASortedSetOfKeys(long seed) throws RejectedException {
    Random random = new Random(seed);
    Set<String> keys = new HashSet<>();
    for (int i = 0; i < 400; i++) {
      String key = "a" + text(random, 5);
      if (random.nextInt(4) == 0) {
        key = keys.isEmpty() ? key : ObjectFixture.sorted(keys).get(random.nextInt(keys.size()));
        ids(objects.delete(ALICE, key, ""));
        keys.remove(key);
      } else if (objects.put(ALICE, key, 0, WriteCondition.NONE) instanceof Outcome.Done) {
        keys.add(key);
      }
    }
    for (int i = 0; i < 150; i++) {
      String prefix = random.nextBoolean() ? "" : "a" + text(random, 2);
      String delimiter = List.of("", "/", "/", "-", "a/").get(random.nextInt(5));
      Set<String> expected = new HashSet<>();
      for (String key : keys.stream().filter(it -> it.startsWith(prefix)).toList()) {
        int index = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
        expected.add(index < 0 ? key : key.substring(0, index + delimiter.length()));
      }
      int limit = 1 + random.nextInt(random.nextBoolean() ? 3 : 200);
      assertEquals(
          ObjectFixture.sorted(expected),
          objects.keys(ALICE, prefix, delimiter, limit),
          prefix + " " + delimiter + " " + limit);
    }
    ObjectFixture.sorted(keys).forEach(key -> ids(objects.delete(ALICE, key, "")));
    assertEquals(0, fixture.stat("b").children());
  }

  @Test
  void aListingWithADelimiterDoesNotReadTheSubtrees() throws RejectedException {
    for (int i = 0; i < 600; i++) {
      objects.put("d" + i % 2 + "/f" + i, 0);
    }
    Overlay counting = new Overlay(fixture.store());
    var range = KeyRange.of("", "/", new byte[0], 10);

    assertEquals(
        List.of("d0/", "d1/"),
        new ListObjects(ALICE, BUCKET, range, false, "").execute(counting).prefixes());
    assertTrue(counting.lookups() < 30, () -> counting.lookups() + " lookups");
  }

  @Test
  void aListingFailsOnAnUnreadableDirectoryAndHidesUnreadableDigests() throws RejectedException {
    objects.put("private/f", 1);
    objects.put("secret", 2);
    trash.chmod(ALICE, "b/private", 0700);
    trash.chmod(ALICE, "b/secret", 0600);

    assertEquals(List.of("private/", "secret"), objects.keys(BOB, "", "/", 10));
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        assertThrows(RejectedException.class, () -> objects.keys(BOB, "", "", 10)).code());
    var range = KeyRange.of("s", "", new byte[0], 10);
    assertNotEquals(
        "e2",
        new ListObjects(BOB, BUCKET, range, false, "")
            .execute(fixture.store())
            .entries()
            .getFirst()
            .etag());
    assertThrows(RejectedException.class, () -> objects.head(BOB, "secret", ""));
  }

  @Test
  void conditionsSeeWritesOfFileClients() throws RejectedException {
    assertFails(ErrorCode.NOT_FOUND, objects.put(ALICE, "k", 1, new WriteCondition("*", "")));
    ids(objects.put(ALICE, "k", 1, new WriteCondition("", "*")));
    assertFails(
        ErrorCode.VERSION_CONFLICT, objects.put(ALICE, "k", 2, new WriteCondition("", "*")));
    files.write(ALICE, "b/k", 1, 4);

    assertFails(
        ErrorCode.VERSION_CONFLICT, objects.put(ALICE, "k", 2, new WriteCondition("e1", "")));
    assertFails(
        ErrorCode.VERSION_CONFLICT,
        objects.run(
            ALICE, new DeleteObject(fixture.tick(), ALICE, key("k"), "", "e1", Optional.empty())));
    ids(
        objects.put(
            ALICE, "k", 2, new WriteCondition(objects.head(ALICE, "k", "").status().etag(), "")));
  }

  @Test
  void anOverwriteNeedsWritePermissionAndKeepsTheFile() throws RejectedException {
    objects.put("k", 1);
    assertFails(ErrorCode.PERMISSION_DENIED, objects.put(BOB, "k", 2, WriteCondition.NONE));
    trash.chmod(ALICE, "b/k", 0666);
    Inode before = fixture.stat("b/k");

    ids(objects.put(BOB, "k", 2, WriteCondition.NONE));

    assertEquals(
        List.of(before.id(), before.ownership()),
        List.of(fixture.stat("b/k").id(), fixture.stat("b/k").ownership()));
    assertEquals("h2", objects.head(ALICE, "k", "").metadata().headers());
    files.assertHistory(ALICE, "b/k", 2, 1);
  }

  @Test
  void noKeyFollowsALinkOrEntersSnapshots() throws RejectedException {
    files.save("outside", 1);
    fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at("b/up"), ".."));
    new HistoryFixture(fixture).snapshot("s");

    assertEquals(List.of(), objects.keys(ALICE, "", "/", 10));
    assertEquals(List.of(), objects.keys(ALICE, "up/", "", 10));
    for (String key : List.of("up", "up/outside", "../outside", "/outside", "")) {
      assertEquals(
          ErrorCode.NOT_FOUND,
          assertThrows(RejectedException.class, () -> objects.head(ALICE, key, "")).code(),
          key);
      assertInstanceOf(
          Outcome.Rejected.class, objects.put(ALICE, key, 1, WriteCondition.NONE), key);
      ids(objects.delete(ALICE, key, ""));
    }
    assertTrue(fixture.exists("outside") && fixture.exists("b/up"));
    var inSnapshot =
        new ObjectTarget(
            new FileTarget(NAMESPACE, InodeId.ROOT, List.of()), ".snapshots/s/outside");
    assertThrows(
        RejectedException.class,
        () -> new HeadObject(ALICE, inSnapshot, "").execute(fixture.store()));
  }

  @Test
  void onlyUnchangedImplicitDirectoriesArePruned() throws RejectedException {
    fixture.mkdir(ALICE, "b/made", 0755);
    for (String key : List.of("made/x/f", "restricted/f", "limited/f", "marker/", "marker/f")) {
      objects.put(key, 1);
    }
    trash.chmod(ALICE, "b/restricted", 0700);
    fixture.runOk(new SetDirectoryQuota(ADMIN, at("b/limited"), new Namespace.Quota(1_000, 0)));

    List.of("made/x/f", "restricted/f", "limited/f", "marker/f")
        .forEach(key -> ids(objects.delete(ALICE, key, "")));

    assertFalse(fixture.exists("b/made/x"));
    assertTrue(fixture.exists("b/restricted") && fixture.exists("b/limited"));
    assertEquals(List.of("made/", "marker/"), objects.keys(ALICE, "", "/", 10));
  }

  @Test
  void theTrashRestoresAnObjectWhoseDirectoriesWerePruned() throws RejectedException {
    trash.setRetention(1_000);
    objects.put("x/y/f", 1);
    ids(objects.delete(ALICE, "x/y/f", ""));
    objects.put("x/other", 2);

    fixture.runOk(trash.restore(ALICE, 1));

    assertEquals("e1", objects.head(ALICE, "x/y/f", "").status().etag());
  }
}
