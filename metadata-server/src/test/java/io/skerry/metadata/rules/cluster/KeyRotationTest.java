package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.keys.DropRetiredKeys;
import io.skerry.metadata.command.keys.EraseNamespaceKeys;
import io.skerry.metadata.command.keys.RotateMasterKey;
import io.skerry.metadata.command.keys.RotateNamespaceKey;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.security.KeyUnavailableException;
import io.skerry.metadata.security.MasterKey;
import io.skerry.metadata.security.SecretFiles;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests namespace and master key rotation with real cryptography. After a rotation, the new key
/// alone unwraps all existing keys. Erased keys are unrecoverable.
class KeyRotationTest {
  private static final KeyStoreText.Local FIRST = new KeyStoreText.Local(new byte[32]);
  private static final KeyStoreText.Local SECOND = new KeyStoreText.Local(filled(2));
  private static final List<RotateMasterKey.Rewrapped> NO_KEYS = List.of();

  private final MemoryStore root = new MemoryStore();
  private KeyRing keys = new KeyRing(store(FIRST));

  private static byte[] filled(int value) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private static KeyStore store(KeyStoreText.Entry... entries) {
    return new KeyStore(new KeyStoreText(List.of(entries)));
  }

  @BeforeEach
  void bootstrap() {
    Secret mac = new Secret(Secret.Kind.MAC, 1, store(FIRST).newest().wrap(filled(9)));
    runOk(new Bootstrap("home", 7, 1, 1, List.of(mac), "admin", ""));
    runOk(
        new CreateNamespace(
            ADMIN,
            "demo",
            "",
            "",
            0,
            0,
            0,
            newKey(),
            NamespaceUpdates.NO_HISTORY,
            /* dedicatedGroup= */ false,
            NamespaceUpdates.NO_SERVERS,
            NamespaceRole.WRITER));
  }

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private void runOk(Command command) {
    assertInstanceOf(Outcome.Done.class, run(command));
  }

  private void assertRejected(ErrorCode code, Command command) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, run(command)).code());
  }

  private WrappedKey newKey() {
    return keys.newNamespaceKey(root.all(Secret.class), MasterKeys.version(root));
  }

  private Namespace demo() {
    return root.get(Namespace.key(1)).orElseThrow();
  }

  private void syncKeys() {
    keys.sync(
        root.all(Namespace.class),
        root.all(RetiredKey.class),
        root.all(Secret.class),
        MasterKeys.version(root));
  }

  private FileKey fileKey() {
    return new FileKey(1, 5, keys.newFileKey(demo()), 0, true);
  }

  @Test
  void syncedKeyRingSignsWithoutMasterKey(@TempDir Path directory) throws IOException {
    Secret mac = root.all(Secret.class).getFirst();
    byte[] expected = keys.capabilityKey(mac, 1);
    Path file = directory.resolve("master.key");
    String first = new KeyStoreText(List.of(FIRST)).text();
    SecretFiles.create(file, first.getBytes(StandardCharsets.US_ASCII));
    keys = new KeyRing(KeyStore.open(file));
    syncKeys();

    Files.writeString(file, new KeyStoreText(List.of(SECOND)).text());
    keys.refresh();

    assertFalse(keys.canUnwrap(mac.wrapped()));
    assertArrayEquals(expected, keys.capabilityKey(mac, 1));
  }

  @Test
  void fileKeySurvivesNamespaceKeyRotation() {
    FileKey before = fileKey();
    byte[] plaintext = keys.unwrapFileKey(before, demo());

    runOk(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    syncKeys();

    assertArrayEquals(plaintext, keys.unwrapFileKey(before, demo()));
    FileKey after = before.withWrapped(new WrappedKey(2, keys.rewrap(before, demo()).get()));
    runOk(new DropRetiredKeys(1, 2));
    syncKeys();
    assertEquals(List.of(), root.all(RetiredKey.class));
    assertArrayEquals(plaintext, keys.unwrapFileKey(after, demo()));
    KeyUnavailableException error =
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(before, demo()));
    assertTrue(!error.destroyed(), "the error must be retryable for a lagging server");
  }

  @Test
  void erasureIsPermanentButNamespaceIsReusable() {
    FileKey lost = fileKey();
    assertRejected(ErrorCode.INVALID_ARGUMENT, new EraseNamespaceKeys(ADMIN, "demo", "Demo"));
    assertRejected(ErrorCode.NOT_PERMITTED, new EraseNamespaceKeys(ALICE, "demo", "demo"));
    runOk(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    syncKeys();

    runOk(new EraseNamespaceKeys(ADMIN, "demo", "demo"));
    syncKeys();

    assertTrue(root.all(RetiredKey.class).stream().allMatch(RetiredKey::isDestroyed));
    assertTrue(
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(lost, demo()))
            .destroyed());
    assertTrue(assertThrows(KeyUnavailableException.class, this::fileKey).destroyed());
    runOk(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    syncKeys();
    FileKey fresh = fileKey();
    assertEquals(3, fresh.wrapped().version());
    assertEquals(32, keys.unwrapFileKey(fresh, demo()).length);
    assertEquals(Optional.empty(), keys.rewrap(lost, demo()));
    assertTrue(
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(lost, demo()))
            .destroyed());
  }

  @Test
  void masterKeyRotationIsAtomic() {
    runOk(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    FileKey file = fileKey();
    byte[] plaintext = keys.unwrapFileKey(file, demo());
    WrappedKey stale = newKey();
    keys = new KeyRing(store(FIRST, SECOND));
    ActiveMasterKey active = new ActiveMasterKey(2, SECOND.name(), 5);
    assertRejected(ErrorCode.RETRY, new RotateMasterKey(ADMIN, active, NO_KEYS));

    runOk(new RotateMasterKey(ADMIN, active, rewrapped()));

    keys = new KeyRing(store(SECOND)); // without the first master key
    syncKeys();
    assertEquals(SECOND.name(), keys.activeMasterKey(root.all(Secret.class)).name());
    assertArrayEquals(plaintext, keys.unwrapFileKey(file, demo()));
    assertEquals(2, keys.availableMasterKeys().version());
    assertRejected(ErrorCode.RETRY, new RotateNamespaceKey(ADMIN, "demo", stale));
    assertRejected(ErrorCode.RETRY, new RotateMasterKey(ADMIN, active, rewrapped()));
  }

  private List<RotateMasterKey.Rewrapped> rewrapped() {
    List<byte[]> all = new ArrayList<>();
    root.all(Secret.class).forEach(row -> all.add(row.wrapped()));
    root.all(Namespace.class).forEach(row -> all.add(row.wrappedKey()));
    root.all(RetiredKey.class).forEach(row -> all.add(row.wrapped()));
    MasterKey current = keys.activeMasterKey(root.all(Secret.class));
    MasterKey newest = keys.newestMasterKey();
    return all.stream()
        .map(wrapped ->
            new RotateMasterKey.Rewrapped(wrapped, keys.rewrap(wrapped, current, newest)))
        .toList();
  }

  /// Imports a namespace row as if it came from the root group.
  private static void importNamespace(MetadataFixture fixture, Namespace namespace) {
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    fixture.runOk(
        new ImportClusterMap(5, 1, map.cluster(), 0, List.of(), List.of(), List.of(namespace)));
  }

  @Test
  void commitWithErasedKeyIsRejected() {
    MetadataFixture fixture = new MetadataFixture();
    Inode file = fixture.createFile(ALICE, "f", 0644);
    long session = fixture.openSession(ALICE);
    List<ChunkId> chunks = fixture.allocateChunks(ALICE, session, 2);
    Namespace demo = MetadataFixture.clusterMapImport(1).namespaces().get(0);

    importNamespace(fixture, demo.withKey(new byte[0], 1));
    importNamespace(fixture, demo.withKey(new byte[40], 2));

    NewChunk first = fixture.writtenChunk(session, chunks.get(0), 0, 10, 3);
    fixture.assertRejected(ErrorCode.KEY_DESTROYED, fixture.commit(ALICE, session, file, first));
    AllocationRequest none = new AllocationRequest(session, 0, 0, List.of(), 0);
    fixture.runOk(
        new OpenForWrite(fixture.tick(), ALICE, MetadataFixture.at("f"), fixture.key(), none));
    assertEquals(
        1, fixture.store().all(FileKey.class).size(), "the unrecoverable file key must be deleted");
    fixture.runOk(fixture.commit(ALICE, session, fixture.stat("f"), first));
  }

  @Test
  void fileKeyWrappedBeforeRotationCausesRetry() {
    MetadataFixture fixture = new MetadataFixture();
    importNamespace(
        fixture, MetadataFixture.clusterMapImport(1).namespaces().get(0).withKey(new byte[40], 2));
    Command late =
        new CreateFile(
            fixture.tick(),
            ALICE,
            MetadataFixture.at("f"),
            Mode.of(0644),
            new CreateFile.Empty(
                MetadataFixture.KEY, new AllocationRequest(0, 0, 0, List.of(), 0)));

    Outcome.Rejected rejection = assertInstanceOf(Outcome.Rejected.class, fixture.run(late));

    assertEquals(ErrorCode.RETRY, rejection.code());
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }
}
