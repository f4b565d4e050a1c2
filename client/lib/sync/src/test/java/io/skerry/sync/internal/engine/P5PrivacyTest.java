package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the members of a share can read after the owner's devices have synchronized.
class P5PrivacyTest extends TwoClientFixture {
  @BeforeEach
  void share() {
    cluster.shared = true;
    laptop.disk.reusesInodes = false;
    desktop.disk.reusesInodes = false;
  }

  private static void save(MemoryTree disk, String path, String content, int mode) {
    disk.write("~", content);
    disk.chmod("~", mode);
    disk.rename("~", path);
  }

  private static int mode(SimulatedClient client, String path) {
    return client.disk.entry(path).attributes().mode();
  }

  /// Every edit writes a line that is secret if its file is private, and public otherwise. No pass
  /// may show members a secret line, or hide a public one.
  @Test
  void membersReadExactlyWhatIsNotPrivate() throws IOException {
    long first = Long.getLong("seed", 94);
    for (long seed = first; seed < first + Integer.getInteger("histories", 40); seed++) {
      History history = new History(new Random(new SplittableRandom(seed).nextLong()));
      try (SimulatedClient one = history.device("one");
          SimulatedClient two = history.device("two")) {
        for (int step = 0; step < 25; step++) {
          history.step(history.random.nextBoolean() ? List.of(one, two) : List.of(two, one));
        }
      } catch (AssertionError e) {
        throw new AssertionError("-Dseed=" + seed + ": " + history.trace, e);
      }
    }
  }

  private static final class History {
    final Random random;
    final MemoryTree cluster = MemoryTree.cluster();
    final List<String> trace = new ArrayList<>();

    /// Whether each file is private itself, by path. The directory `vault` is private too.
    final Map<String, Boolean> files = new TreeMap<>();

    int counter;

    History(Random random) {
      this.random = random;
      cluster.shared = true;
      cluster.makeDirectories("open");
      cluster.makeDirectories("vault");
      cluster.chmod("vault", 0700);
    }

    SimulatedClient device(String name) throws IOException {
      var client = new SimulatedClient(name, MemoryTree.disk(), cluster);
      client.disk.reusesInodes = false;
      client.disk.umask = List.of(002, 022, 077).get(random.nextInt(3));
      trace.add("%s has umask %o".formatted(name, client.disk.umask));
      client.sync();
      return client;
    }

    boolean isSecret(String path) {
      return path.startsWith("vault/") || files.getOrDefault(path, false);
    }

    void step(List<SimulatedClient> devices) throws IOException {
      SimulatedClient device = devices.get(0);
      String fresh = List.of("", "open/", "vault/").get(random.nextInt(3)) + "f" + ++counter;
      List<String> paths = List.copyOf(files.keySet());
      String path = paths.isEmpty() ? fresh : paths.get(random.nextInt(paths.size()));
      int action = paths.isEmpty() ? 0 : random.nextInt(12);
      trace.add(device.options.localName() + " does " + action + " on " + path + ", " + fresh);
      act(device, action, path, fresh);
      for (SimulatedClient each : List.of(device, devices.get(1), device)) {
        each.sync();
        for (String file : files.keySet()) {
          assertEquals(!isSecret(file), cluster.isOpenToMembers(file), file);
        }
      }
      files.forEach((file, own) ->
          assertTrue(!own || devices.stream().allMatch(it -> (mode(it, file) & 077) == 0), file));
      cluster.contents().keySet().stream()
          .filter(it -> ConflictName.original(it).isPresent())
          .forEach(copy -> {
            assertEquals(!isSecret(path), cluster.isOpenToMembers(copy), copy);
            cluster.delete(copy);
          });
      devices.get(1).sync();
      device.sync();
    }

    private void copy(SimulatedClient device, String path, String fresh, String content)
        throws IOException {
      device.disk.write(path, content);
      device.sync();
      device.disk.write(fresh, content);
      files.put(fresh, !fresh.startsWith("vault/") && isSecret(path));
      device.sync();
      device.disk.write(fresh, content + " edited");
      if (fresh.startsWith("vault/")) {
        files.put(fresh, Modes.isPrivate(cluster.entry(fresh).attributes().mode()));
      }
    }

    void act(SimulatedClient device, int action, String path, String fresh) throws IOException {
      MemoryTree disk = device.disk;
      String content = "line " + counter;
      boolean leaves = path.startsWith("vault/") && !fresh.startsWith("vault/");
      switch (action) {
        case 0, 1 -> {
          disk.write(fresh, content);
          files.put(fresh, action == 1 && disk.umask != 077);
          if (files.getOrDefault(fresh, false)) {
            disk.chmod(fresh, 0600);
          }
        }
        case 2, 3 -> {
          boolean closes = (mode(device, path) & 077) != 0;
          disk.chmod(path, closes ? 0600 : 0644);
          files.put(path, closes);
        }
        case 4 -> save(disk, path, content, 0666 & ~disk.umask);
        case 5 -> save(disk, path, content, 0600);
        case 6 -> {
          files.put(fresh, leaves || files.getOrDefault(path, false));
          files.remove(path);
          disk.rename(path, fresh);
        }
        case 7 -> copy(device, path, fresh, content);
        case 8 -> {
          cluster.write(path, content + " elsewhere");
          save(disk, path, content, 0666 & ~disk.umask);
        }
        case 9 -> {
          cluster.delete(path);
          save(disk, path, content, 0666 & ~disk.umask);
        }
        default -> {
          if (isSecret(path)) {
            device.pair.reset();
            cluster.delete(path);
            files.put(path, files.getOrDefault(path, false) && !path.startsWith("vault/"));
          }
        }
      }
    }
  }

  @Test
  void saveThatLeavesMode600KeepsTheFileSharedAndAChmodStillWorks() throws IOException {
    long inode = cluster.entry("f").id();
    save(laptop.disk, "f", "saved", 0600);
    converge();
    assertEquals(List.of(inode, 0644), List.of(cluster.entry("f").id(), mode(laptop, "f")));
    assertTrue(cluster.isOpenToMembers("f") && laptop.wasWarned("f"));

    laptop.disk.chmod("f", 0600);
    converge();
    assertFalse(cluster.isOpenToMembers("f"));
  }

  @Test
  void outsideSharesSuchASaveMakesTheFilePrivate() throws IOException {
    cluster.shared = false;
    save(laptop.disk, "f", "saved", 0600);
    converge();
    assertEquals(0600, cluster.entry("f").attributes().mode());
  }

  @ParameterizedTest
  @ValueSource(ints = {022, 077})
  void privacyThatTheClusterHasLostReturns(int umask) throws IOException {
    laptop.disk.umask = umask;
    laptop.disk.write("n", "new");
    laptop.sync();
    MemoryTree.RecoveryPoint point = cluster.recoveryPoint();
    cluster.chmod("n", 0600);
    laptop.sync();

    cluster.failOver(point);
    laptop.sync();
    assertFalse(cluster.isOpenToMembers("n"));
    cluster.restore(point.nodes());
    laptop.sync();
    assertFalse(cluster.isOpenToMembers("n"));
    assertTrue(cluster.isOpenToMembers("f"));
  }

  @Test
  void fileThatIsSharedAgainAfterASwitchoverStaysShared() throws IOException {
    cluster.chmod("f", 0600);
    converge();
    cluster.switchOver();
    cluster.chmod("f", 0644);
    laptop.sync();
    laptop.disk.write("f", "edited");
    converge();
    assertTrue(cluster.isOpenToMembers("f"));
  }

  private void assertRestricted(String path) {
    assertTrue(cluster.entry(path).attributes().hasAcl() || !cluster.isOpenToMembers(path), path);
  }

  @Test
  void fileThatIsMovedAndSavedWhileItGetsAnAclStaysRestricted() throws IOException {
    laptop.disk.write("f", "kept\nfirst\n");
    converge();
    laptop.disk.delete("f");
    save(laptop.disk, "d/moved", "kept\nsecond\n", 0644);
    cluster.addAcl("f");
    laptop.sync();
    assertRestricted("d/moved");
  }

  @Test
  void conflictCopyOfASwappedFileThatGetsAnAclStaysRestricted() throws IOException {
    laptop.disk.rename("f", "~");
    laptop.disk.rename("d/g", "f");
    laptop.disk.rename("~", "d/g");
    cluster.write("d/g", "concurrent");
    laptop.local.interceptor =
        (call, path) -> {
          if (call.equals("flush") && laptop.disk.read("d/g").equals("concurrent")) {
            throw new SimulatedClient.Crash();
          }
        };
    laptop.remote.interceptor = new Refusal(Refusal.Kind.READ_ONLY, "");
    assertThrows(SimulatedClient.Crash.class, laptop::trySync);
    laptop.local.interceptor = MemoryEndpoint.Interceptor.NONE;
    laptop.remote.interceptor = MemoryEndpoint.Interceptor.NONE;
    laptop.restart(laptop.options);
    cluster.addAcl("f");

    laptop.sync();
    List<String> holders =
        cluster.contents().keySet().stream().filter(it -> cluster.read(it).equals("old")).toList();
    assertEquals(1, holders.size());
    assertRestricted(holders.get(0));
  }

  @Test
  void conflictCopyGetsTheAclOfAnOriginalThatHasNoBase() throws IOException {
    cluster.addAcl("f");
    laptop.disk.write("f.conflict-laptop-0123abcd", "derived");
    laptop.pair.reset();
    laptop.sync();
    assertRestricted("f.conflict-laptop-0123abcd");
  }

  @Test
  void mergeIntoASavedFileIsNoMoreReadableThanTheClustersVersion() throws IOException {
    laptop.restart(laptop.options.withConflicts(path -> ConflictPolicy.MERGE));
    desktop.disk.umask = 077;
    desktop.disk.write("n", "1\n-\n2\n");
    desktop.sync();
    laptop.sync();
    laptop.disk.chmod("n", 0600);
    laptop.disk.write("n", "1\n-\n2\n");
    laptop.sync();
    save(laptop.disk, "n", "mine\n-\n2\n", 0644);
    cluster.write("n", "1\n-\ntheirs\n");

    laptop.sync();
    assertEquals("mine\n-\ntheirs\n", laptop.disk.read("n"));
    assertEquals(0600, mode(laptop, "n"));
  }

  @Test
  void editedFileWithAnAclReturnsNoMoreReadableThanInTheCluster() throws IOException {
    cluster.chmod("f", 0640);
    cluster.addAcl("f");
    converge();
    laptop.disk.chmod("f", 0644);
    laptop.sync();
    laptop.disk.delete("f");
    cluster.write("f", "edited");

    laptop.sync();
    assertEquals(Attributes.ACL | 0640, cluster.entry("f").attributes().mode());
    assertEquals(0600, mode(laptop, "f")); // The ACL excludes a user, which no mode expresses.
  }

  @Test
  void fileThatLeavesAPrivateDirectoryKeepsItsInode() throws IOException {
    laptop.disk.chmod("d", 0700);
    converge();
    long inode = cluster.entry("d/g").id();
    laptop.disk.rename("d/g", "g");
    converge();
    assertEquals(List.of(inode, 0600), List.of(cluster.entry("g").id(), mode(desktop, "g")));
  }

  @Test
  void restrictionRecordedByTheFirstReleaseHolds() throws IOException {
    String mark = cluster.entry("f").id() + " false 32 \0" + "1000\0USER:bob:0\nOWNING_GROUP::0\0";
    laptop.state.setProperty("restricted", "f", mark);
    cluster.delete("f");
    laptop.disk.write("f", "edited");
    converge();
    assertFalse(cluster.isOpenToMembers("f"));
  }

  /// Release 0.1.0 gave the local copies of shared entries such modes.
  @Test
  void ownerOnlyCopiesOfSharedEntriesStayShared() throws IOException {
    for (String path : List.of("d", "d/g")) {
      laptop.disk.chmod(path, mode(laptop, path) & 0700);
      Entries base = laptop.state.base(path);
      Entry local = laptop.disk.entry(path).withDigest(base.local().digest());
      laptop.state.put(path, base.with(Side.LOCAL, local), laptop.state.content(path));
    }
    save(laptop.disk, "d/g", "saved", 0600);
    laptop.disk.write("d/new", "new");
    laptop.sync();
    laptop.disk.rename("d", "e");
    converge();
    assertTrue(cluster.isOpenToMembers("e/g") && cluster.isOpenToMembers("e/new"));
  }
}
