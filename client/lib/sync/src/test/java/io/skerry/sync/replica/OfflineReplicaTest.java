package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Conflict;
import io.skerry.sync.ConflictPolicy;
import io.skerry.sync.OfflineException;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the real engine, with a second store in place of the cluster.
class OfflineReplicaTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final byte[] key = OfflineReplica.generateKey();
  private final Path directory;
  private final ReplicaDirectory serverDirectory;
  private final ReplicaTree server;
  private volatile boolean online = true;
  private volatile String clusterId = "secret-cluster";
  private String remotePath = "/demo/secret-root";
  private ReplicaOptions options = ReplicaOptions.defaults().withDevice("secret-device");
  private OfflineReplica replica;

  OfflineReplicaTest(@TempDir Path temp) throws IOException {
    directory = temp.resolve("my replica?");
    serverDirectory = ReplicaDirectory.open(temp.resolve("server"), key);
    server = ReplicaTree.open(serverDirectory.openStore());
    replica = open(key);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
    server.store().close();
    serverDirectory.close();
  }

  private ReplicaEndpoint remote() {
    return new ReplicaEndpoint(server, new EventQueue(server.store(), Optional.empty()));
  }

  private String connect() throws IOException {
    if (!online) {
      throw new OfflineException("no route", null);
    }
    return clusterId;
  }

  private OfflineReplica open(byte[] with) throws IOException {
    return OfflineReplica.start(
        directory,
        new RemoteRoot(remotePath, remote(), this::connect, () -> {}, () -> {}),
        with,
        options);
  }

  private void restart(boolean connected) throws IOException {
    replica.close();
    online = connected;
    replica = open(key);
  }

  private ReplicaEntry write(String path, String text) throws IOException {
    return replica.write(path, text.getBytes(UTF_8));
  }

  private String read(String path) throws IOException {
    return new String(replica.read(path), UTF_8);
  }

  private void writeRemote(String path, String text) throws IOException {
    server
        .store()
        .run(() ->
            BlockOutputStream.put(
                server, path, text.getBytes(UTF_8), ReplicaTree.modifiedNow(0644)));
  }

  private void tamper(String file, String sql) throws IOException {
    replica.close();
    int format = file.equals("state.db") ? 4 : 1;
    try (Database database =
        Database.open(Optional.of(directory.resolve(file)), format, List.of())) {
      for (String statement : sql.split(";", -1)) {
        database.execute(statement);
      }
    }
  }

  private Map<String, String> disk() throws IOException {
    Map<String, String> contents = new HashMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        contents.put(file.getFileName().toString(), Files.readString(file, ISO_8859_1));
      }
    }
    return contents;
  }

  private static byte[] random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  @Test
  void fileOperationsWorkOfflineAndSurviveARestart() throws Exception {
    restart(false);
    write("a/b/file", "one");
    write("gone/file", "two");
    replica.createDirectories("a/empty");
    replica.move("a", "x/y");
    assertThrows(DirectoryNotEmptyException.class, () -> replica.delete("gone"));
    assertThrows(FileAlreadyExistsException.class, () -> replica.move("gone", "x"));
    assertThrows(FileSystemException.class, () -> replica.move("x", "x/y/z"));
    assertThrows(FileSystemException.class, () -> write("x", ""));
    assertThrows(NotDirectoryException.class, () -> write("gone/file/below", ""));
    for (String path : List.of("", "/a", "a/../b", "a/.skerry-sync", "é".repeat(128), "\ud800")) {
      assertThrows(IllegalArgumentException.class, () -> write(path, ""));
    }
    replica.deleteTree("gone");
    restart(false);
    assertEquals("one", read("x/y/b/file"));
    assertEquals(
        List.of("b", "empty"), replica.list("x/y").stream().map(ReplicaEntry::name).toList());
    assertThrows(NoSuchFileException.class, () -> read("gone/file"));
    await().atMost(TIMEOUT).until(() -> replica.status().state() == SyncStatus.State.OFFLINE);
    assertEquals(3, replica.status().pendingBytes());
    assertThrows(TimeoutException.class, () -> replica.awaitSynced(Duration.ofMillis(1)));
    online = true;
    replica.awaitSynced(TIMEOUT);
    assertEquals(3, remote().stat("x/y/b/file").size());
  }

  @Test
  void readersKeepTheirVersionAndSpaceIsReclaimed() throws Exception {
    restart(false);
    byte[] bytes = random((17 << 20) + 17);
    Arrays.fill(bytes, 5 << 20, 16 << 20, (byte) 0);
    replica.write("big", bytes);
    assertThrows(
        IOException.class,
        () ->
            replica.write(
                "big",
                out -> {
                  out.write(random(2 << 20));
                  throw new IOException("the source failed");
                }));
    try (InputStream in = replica.newInputStream("big")) {
      replica.delete("big");
      assertArrayEquals(bytes, in.readAllBytes());
    }
    assertTrue(Files.size(directory.resolve("store.db")) < 100_000);

    restart(false);
    assertThrows(
        IOException.class,
        () ->
            replica.write(
                "interrupted",
                out -> {
                  out.write(bytes);
                  replica.close();
                }));
    restart(false);
    assertEquals(List.of(), replica.list(""));
    replica.close();
    assertTrue(Files.size(directory.resolve("store.db")) < 100_000);
  }

  @Test
  void aConditionalWriteKeepsAVersionThatArrivedInBetween() throws Exception {
    long first = replica.writeIfVersion("file", ReplicaEntry.ABSENT, new byte[1]).version();
    replica.awaitSynced(TIMEOUT);
    long second = replica.writeIfVersion("file", first, new byte[2]).version();
    replica.awaitSynced(TIMEOUT);
    writeRemote("file", "theirs");
    replica.awaitSynced(TIMEOUT);
    for (long version : List.of(second, ReplicaEntry.ABSENT)) {
      assertThrows(
          VersionMismatchException.class,
          () -> replica.writeIfVersion("file", version, new byte[3]));
    }
    assertEquals("theirs", read("file"));
  }

  @Test
  void noPlaintextReachesTheDiskEvenInMergesAndConflicts() throws Exception {
    options =
        options.withConflicts(path -> ConflictPolicy.MERGE).withListener((source, change) -> {});
    restart(true);
    write("secret-dir/secret.txt", "secret\nb\nc\nd\n");
    write("secret-large", "secret".repeat(300_000));
    replica.awaitSynced(TIMEOUT);
    restart(false);
    write("secret-dir/secret.txt", "secret 1\nb\nc\nd\n");
    writeRemote("secret-dir/secret.txt", "secret\nb\nc\nsecret 2\n");
    write("secret-conflict", "secret 3");
    writeRemote("secret-conflict", "secret 4");
    online = true;
    replica.awaitSynced(TIMEOUT);
    assertEquals("secret 1\nb\nc\nsecret 2\n", read("secret-dir/secret.txt"));
    assertEquals(2, replica.mergeInputs().size());
    assertTrue(read(replica.mergeInputs().get(0).path()).startsWith("secret"));
    assertEquals(1, replica.conflicts().size());
    String stored = disk().toString();
    replica.close();
    stored += disk();
    assertFalse(stored.contains("secret"));
    assertFalse(stored.contains(new String(key, ISO_8859_1)));
  }

  @Test
  void onlyTheCurrentKeyOpensItAndAWrongOneTouchesNothing() throws Exception {
    write("file", "text");
    byte[] newKey = OfflineReplica.generateKey();
    assertThrows(IllegalArgumentException.class, () -> replica.changeKey(new byte[16]));
    replica.changeKey(newKey);
    replica.close();
    assertThrows(IOException.class, () -> replica.changeKey(key));
    Map<String, String> before = disk();
    assertThrows(WrongKeyException.class, () -> open(key));
    assertEquals(before, disk());
    replica = open(newKey);
    assertEquals("text", read("file"));
  }

  @Test
  void isBoundToOneOwnerClusterAndPath() throws Exception {
    assertTrue(
        assertThrows(IOException.class, () -> open(key)).toString().contains("already open"));
    replica.awaitSynced(TIMEOUT);
    clusterId = "other";
    restart(true);
    await().atMost(TIMEOUT).until(() -> replica.status().message().contains("belongs to cluster"));
    remotePath = "/demo/other";
    assertTrue(
        assertThrows(IOException.class, () -> restart(true))
            .toString()
            .contains("is a replica of"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM records",
        "DELETE FROM records WHERE id NOT IN (SELECT id FROM old)",
        "REPLACE INTO records SELECT * FROM old WHERE length(id) > 1",
        "UPDATE records SET value = (SELECT max(value) FROM records) WHERE length(id) > 1",
        "UPDATE records SET value = x''"
      })
  void tamperedRecordsAreDetected(String sql) throws Exception {
    write("a", "first");
    tamper("store.db", "CREATE TABLE old AS SELECT * FROM records");
    restart(false);
    write("a", "second");
    write("b", "new");
    tamper("store.db", sql);
    assertThrows(ReplicaDamagedException.class, () -> open(key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"store.db", "replica.key"})
  void damagedAndMissingFilesAreDetected(String name) throws Exception {
    replica.close();
    for (int size : List.of(8192, 0)) {
      Files.write(directory.resolve(name), random(size));
      assertThrows(ReplicaDamagedException.class, () -> open(key));
    }
    Files.delete(directory.resolve(name));
    assertThrows(ReplicaDamagedException.class, () -> open(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM blocks WHERE number = 1",
        "REPLACE INTO blocks SELECT content, 1, value FROM blocks WHERE number = 0"
      })
  void damagedContentIsNeitherReadNorUploaded(String sql) throws Exception {
    restart(false);
    replica.write("bad", random(2 << 20));
    write("good", "text");
    tamper("store.db", sql);
    restart(true);
    assertThrows(ReplicaDamagedException.class, () -> read("bad"));
    assertThrows(NotSyncedException.class, () -> replica.awaitSynced(TIMEOUT));
    assertEquals(Set.of("good"), remote().list("").keySet());
  }

  @Test
  void anOlderStoreOrADamagedStateDeletesNothing() throws Exception {
    write("early", "1");
    replica.awaitSynced(TIMEOUT);
    replica.close();
    byte[] backup = Files.readAllBytes(directory.resolve("store.db"));
    restart(true);
    write("late", "2");
    replica.awaitSynced(TIMEOUT);
    replica.close();
    Files.write(directory.resolve("store.db"), backup);
    restart(false);
    for (int i = 0; i < 10; i++) {
      write("offline", "advances the revision " + i);
    }
    online = true;
    replica.awaitSynced(TIMEOUT);
    assertEquals("2", read("late"));
    tamper("state.db", "UPDATE base SET value = randomblob(100)");
    restart(true);
    replica.awaitSynced(TIMEOUT);
    assertEquals(Set.of("early", "late", "offline"), remote().list("").keySet());
  }

  @Test
  void eventsSurviveAFailingListenerAndARestartInOrder() throws Exception {
    CountDownLatch attempts = new CountDownLatch(2);
    options =
        options.withListener((source, change) -> {
          attempts.countDown();
          throw new IOException("expected by the test");
        });
    restart(true);
    write("own", "not reported");
    for (String text : List.of("1", "2")) {
      writeRemote("a", text);
      replica.awaitSynced(TIMEOUT);
    }
    server.store().run(() -> server.move("a", "b"));
    replica.awaitSynced(TIMEOUT);
    assertTrue(attempts.await(30, TimeUnit.SECONDS));
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    options =
        options.withListener((source, change) -> seen.add(change.kind() + " " + change.path()));
    restart(false);
    for (String expected : List.of("CREATED a", "MODIFIED a", "MOVED b")) {
      assertEquals(expected, seen.poll(30, TimeUnit.SECONDS));
    }
    restart(true);
    server.store().run(() -> server.deleteTree("b"));
    assertEquals("DELETED b", seen.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void aMassDeletionIsHeldUntilRestoredOrConfirmed() throws Exception {
    for (int i = 0; i < 25; i++) {
      writeRemote("dir/" + i, "text " + i);
    }
    replica.awaitSynced(TIMEOUT);
    replica.deleteTree("dir");
    var held = assertThrows(NotSyncedException.class, () -> replica.awaitSynced(TIMEOUT));
    assertEquals(Problem.Kind.DELETION, held.problems().get(0).kind());
    replica.restoreDeletions();
    assertEquals(25, replica.list("dir").size());
    replica.deleteTree("dir");
    assertThrows(NotSyncedException.class, () -> replica.awaitSynced(TIMEOUT));
    replica.confirmDeletions();
    assertEquals(Map.of(), remote().list(""));
  }

  @Test
  void aManualConflictIsResolvedOffline() throws Exception {
    options = options.withConflicts(path -> ConflictPolicy.MANUAL);
    restart(false);
    write("file", "mine");
    writeRemote("file", "theirs");
    online = true;
    assertThrows(NotSyncedException.class, () -> replica.awaitSynced(TIMEOUT));
    restart(false);
    assertTrue(replica.resolve(replica.conflicts().get(0), Conflict.Choice.REMOTE));
    online = true;
    replica.awaitSynced(TIMEOUT);
    assertEquals("theirs", read("file"));
  }

  @Test
  void aFailedTransactionLeavesNoTrace() throws Exception {
    replica.close();
    writeRemote("file", "text");
    assertThrows(
        IOException.class,
        () ->
            server
                .store()
                .run(() -> {
                  server.deleteTree("file");
                  throw new IOException("disk full");
                }));
    writeRemote("later", "");
    serverDirectory.openStore().close(); // verifies the checksum
    restart(true);
    replica.awaitSynced(TIMEOUT);
    assertEquals("text", read("file"));
  }

  @Test
  void downloadsResumeAndAbandonedOnesExpire() throws Exception {
    replica.close();
    byte[] bytes = random(2 << 20);
    for (String path : List.of("resumed", "abandoned")) {
      try (Sink sink = remote().create(path, Entry.ABSENT, Attributes.NONE, "tag")) {
        sink.write(bytes, 0, 1_500_000);
      }
    }
    assertEquals(Map.of(), remote().list(""));
    remote().expire(Instant.now());
    try (Sink sink = remote().create("resumed", Entry.ABSENT, Attributes.NONE, "tag")) {
      assertEquals(1 << 20, sink.position());
      sink.write(bytes, 1 << 20, 1 << 20);
      assertEquals(Chunker.split(bytes), sink.commit().layout());
    }
    remote().expire(Instant.now().plus(Duration.ofDays(8)));
    assertEquals(
        List.of(remote().stat("resumed").stamp()), server.store().call(server.store()::contents));
  }
}
