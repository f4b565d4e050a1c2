package io.skerry.metadata.rules.conversion;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static io.skerry.metadata.rules.conversion.LegacyFixture.USERS;
import static io.skerry.proto.types.NamespaceRole.NONE;
import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.query.ListTrash;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AccessProbe;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.ShareFixture;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Builds random trees as 0.1.0 would have, and checks that no step of their conversion changes
/// anybody's access, while users keep working between the steps.
final class P5ConversionPropertyTest {
  private static final int RUNS = Integer.getInteger("seeds", 12);
  private static final List<Integer> MODES =
      List.of(0700, 0750, 0755, 0770, 0775, 0777, 0705, 0555);

  @Test
  void conversionChangesNobodysAccess() {
    long first = Long.getLong("seed", 1);
    assertAll(
        LongStream.range(first, first + RUNS)
            .mapToObj(seed ->
                () -> assertDoesNotThrow(new Run(new Random(seed))::run, "-Dseed=" + seed)));
  }

  private static final class Run {
    private final Random random;
    private final LegacyFixture legacy;
    private final MetadataFixture fixture;
    private final ShareFixture files;
    private final VersionFixture versions;
    private final List<String> inSnapshots = new ArrayList<>();
    private final Set<String> versioned = new TreeSet<>();
    private final List<Share.Grantee> removed = new ArrayList<>();
    private int names;

    Run(Random random) {
      this.random = random;
      legacy = new LegacyFixture(pick(List.of(NONE, READER, WRITER, WRITER)));
      fixture = legacy.fixture;
      files = legacy.files;
      versions = new VersionFixture(fixture);
    }

    void run() {
      for (int i = 0; i < 100; i++) {
        if (i % 10 == 5) {
          changeShare();
        } else if (i > 10 && random.nextInt(4) == 0) {
          changeHistory();
        } else {
          work(i > 10);
        }
      }
      files.namespace().roles().shares().stream()
          .filter(Share::hasEnded)
          .forEach(it -> removed.add(it.grantee()));
      Set<String> expected = observe();

      long lastEvent = fixture.store().counter(Counter.Kind.FEED, NAMESPACE);
      Set<String> hidden = events(lastEvent, false);
      boolean busy = random.nextBoolean();
      legacy.setLevel(FormatLevel.RELEASE_0_2);
      assertUnchanged(expected);
      while (legacy.step(1 + random.nextInt(20))) {
        assertUnchanged(expected);
        if (busy && random.nextBoolean()) {
          work(true);
          expected = observe();
        }
      }
      assertEquals(List.of(), files.namespace().roles().shares());
      legacy.assertConsistent();
      if (!busy) {
        assertEquals(
            hidden, difference(hidden, events(lastEvent, true)), "changes that stay hidden");
      }
    }

    private void assertUnchanged(Set<String> expected) {
      Set<String> actual = observe();
      assertEquals(Set.of(), difference(actual, expected), "gained");
      assertEquals(
          List.of(),
          difference(expected, actual).stream().filter(it -> !it.endsWith("?")).toList(),
          "lost");
    }

    private static Set<String> difference(Set<String> all, Set<String> removed) {
      return new TreeSet<>(all.stream().filter(it -> !removed.contains(it)).toList());
    }

    private <T> T pick(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }

    private String directory() {
      return pick(legacy.paths("/").stream().filter(it -> it.endsWith("/")).toList());
    }

    private Share.Grantee subject() {
      return random.nextInt(3) == 0
          ? Share.Grantee.group(pick(List.of(LegacyFixture.STAFF, LegacyFixture.INTERNS)))
          : Share.Grantee.user(pick(USERS).uid());
    }

    private void changeShare() {
      List<Share> shares = files.namespace().roles().shares();
      Caller grantor = pick(List.of(ALICE, ALICE, ADMIN));
      if (!shares.isEmpty() && random.nextInt(4) == 0) {
        Share old = pick(shares);
        legacy.paths("/").stream()
            .filter(it -> old.isAt(fixture.stat(it).id()))
            .forEach(it -> legacy.share(grantor, it, old.grantee(), pick(List.of(NONE, READER))));
      } else {
        legacy.share(grantor, directory(), subject(), pick(List.of(READER, WRITER, WRITER)));
      }
    }

    /// Many of these requests are refused.
    private void work(boolean rearrange) {
      Caller user = files.as(random.nextInt(3) == 0 ? ALICE : pick(USERS));
      String path = pick(legacy.paths("/"));
      FileTarget fresh = at(directory() + names++);
      long now = fixture.tick();
      int umask = pick(List.of(022, 022, 002, 077));
      switch (random.nextInt(rearrange ? 14 : 5)) {
        case 0, 1, 2 -> fixture.run(new MakeDirectory(now, user, fresh, new Mode(0777, umask)));
        case 3, 4, 5, 6, 7 -> {
          var none = new AllocationRequest(0, 0, 0, List.of(), 0);
          var mode = new Mode(pick(List.of(0666, 0666, 0644, 0600, 0444, 0755)), umask);
          var empty = new CreateFile.Empty(MetadataFixture.KEY, none);
          fixture.run(new CreateFile(now, user, fresh, mode, empty));
        }
        case 8 -> files.chmod(ADMIN, path, pick(MODES) & (path.endsWith("/") ? 0777 : 0666));
        case 9, 10 -> legacy.setfacl(path, subject(), pick(List.of(-1, -1, 0, 0, 4, 5, 7)));
        case 11 -> fixture.run(new Rename(now, user, at(path), fresh, Rename.RenameMode.REPLACE));
        case 12 -> fixture.run(new MakeLink(now, user, at(path), fresh));
        default -> legacy.removeAcls(path);
      }
    }

    private void changeHistory() {
      String path = pick(legacy.paths("/"));
      long now = fixture.tick();
      switch (random.nextInt(6)) {
        case 0 -> {
          fixture.runOk(new CreateSnapshot(now, ADMIN, NAMESPACE, new Name("s" + ++names)));
          legacy.paths("/").forEach(it -> inSnapshots.add("/.snapshots/s" + names + it));
        }
        case 1, 2 -> {
          // The share of a purged directory ends, and no longer opens its snapshots.
          boolean purge = random.nextInt(4) == 0 && !containsShare(path);
          fixture.run(new DeleteTree(now, files.as(pick(USERS)), at(path), purge));
        }
        default -> {
          if (!path.endsWith("/")) {
            versions.save(ADMIN, path, ++names);
            versions.save(ADMIN, path, ++names);
            versioned.add(path);
          }
        }
      }
    }

    private boolean containsShare(String path) {
      return path.endsWith("/")
          && files.namespace().roles().shares().stream()
              .anyMatch(it ->
                  Ancestry.of(fixture.store(), NAMESPACE, it.directory(), 100)
                      .map(place -> place.contains(fixture.stat(path).id()))
                      .orElse(true));
    }

    /// Such a version is lost if the conversion changes the directory that refused the user.
    private boolean wasBehindRefusingDirectory(Caller user, long generation) {
      return fixture.store().all(FileVersion.class).stream()
          .filter(it -> it.generation() == generation)
          .flatMap(it -> it.ancestors().stream())
          .anyMatch(it -> {
            Inode root = fixture.stat("/").withSharing(Sharing.NONE);
            return (new AccessProbe(fixture.store(), user, List.of()).requests(root, it)
                    & 1 << Permissions.EXECUTE)
                == 0;
          });
    }

    /// Returns everything that each user may do. What ends with `?` may be lost, but not gained.
    private Set<String> observe() {
      Set<String> allowed = new TreeSet<>();
      List<String> paths = legacy.paths("/");
      for (Caller user : USERS) {
        Caller caller = files.as(user);
        // The RPC layer checks the role of a caller who has no shares.
        boolean shares = caller.grants().hasShares();
        if (!shares && !Permissions.hasRole(caller, files.namespace(), READER)) {
          continue;
        }
        Consumer<String> note = it -> allowed.add(user.principal() + ' ' + it);
        for (String path : paths) {
          note.accept(files.access(user, path) + ' ' + path);
          if (path.endsWith("/") && maySearch(caller, path)) {
            note.accept("x " + path);
          }
        }
        // Removing a share did not update the trash, so that history stayed open until now.
        String optional = removed.stream().anyMatch(user::is) ? "?" : "";
        inSnapshots.stream()
            .filter(it -> files.access(user, it).startsWith("r"))
            .forEach(it -> note.accept(it + optional));
        for (String path : versioned) {
          versions
              .list(caller, path)
              .forEach(it ->
                  note.accept(
                      path
                          + '@'
                          + it.generation()
                          + (wasBehindRefusingDirectory(user, it.generation()) ? "?" : optional)));
        }
        new ListTrash(caller, NAMESPACE, "", Long.MAX_VALUE, 100)
            .execute(fixture.store()).entries().stream()
                .filter(_ -> shares || Permissions.hasRole(caller, files.namespace(), WRITER))
                .forEach(it -> note.accept("trash " + it.path()));
      }
      return allowed;
    }

    private boolean maySearch(Caller caller, String path) {
      try {
        Inode found = new PathWalk(fixture.store(), caller).lookUp(at(path), READER);
        return Permissions.isAllowed(fixture.store(), caller, found, Permissions.EXECUTE);
      } catch (RejectedException e) {
        return false;
      }
    }

    /// Returns the changes that each user is shown, or is not shown.
    private Set<String> events(long last, boolean shown) {
      Set<String> found = new TreeSet<>();
      for (Caller user : USERS) {
        for (long number = 1; number <= last; number++) {
          try {
            var events =
                new FollowFeed(files.as(user), NAMESPACE, InodeId.ROOT, number - 1, 1)
                    .execute(fixture.store())
                    .events();
            if (shown == (!events.isEmpty() && events.getFirst().number() == number)) {
              found.add(user.principal() + ' ' + number);
            }
          } catch (RejectedException e) {
            // The client then lists the tree again, which reveals no history.
            assertTrue(
                Set.of(ErrorCode.CURSOR_EXPIRED, ErrorCode.PERMISSION_DENIED).contains(e.code()));
          }
        }
      }
      return found;
    }
  }
}
