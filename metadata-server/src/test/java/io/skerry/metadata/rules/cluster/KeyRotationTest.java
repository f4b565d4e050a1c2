package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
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
import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.WrappedKey;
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

/// Keys of namespaces and master keys are changed with real cryptography: what could be opened
/// before can be opened after, by the new key alone, and what was destroyed by nobody.
class KeyRotationTest {
  private static final KeyStoreText.Local FIRST = new KeyStoreText.Local(new byte[32]);
  private static final KeyStoreText.Local SECOND = new KeyStoreText.Local(filled(2));
  private static final List<RotateMasterKey.Rewrapped> NOTHING = List.of();

  private final MemoryStore root = new MemoryStore();
  private KeyRing keys = new KeyRing(store(FIRST));

  private static byte[] filled(int with) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) with);
    return bytes;
  }

  private static KeyStore store(KeyStoreText.Entry... entries) {
    return new KeyStore(new KeyStoreText(List.of(entries)));
  }

  @BeforeEach
  void found() {
    Secret mac = new Secret(Secret.Kind.MAC, 1, store(FIRST).newest().wrap(filled(9)));
    done(new Bootstrap("home", 7, 1, 1, List.of(mac), "admin"));
    Namespace.Policy defaults = new Namespace.Policy(0, 0, 0, 0);
    done(new CreateNamespace(ADMIN, "demo", "", "", 0, defaults, newKey(), Optional.empty()));
  }

  private Outcome run(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  private void done(Command command) {
    assertInstanceOf(Outcome.Done.class, run(command));
  }

  private void rejected(ErrorCode code, Command command) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, run(command)).code());
  }

  private WrappedKey newKey() {
    return keys.newNamespaceKey(root.all(Secret.class), MasterKeys.version(root));
  }

  private Namespace demo() {
    return root.get(Namespace.key(1)).orElseThrow();
  }

  private void follow() {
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
  void whoHasFollowedSignsWithoutTheMasterKey(@TempDir Path directory) throws IOException {
    Secret mac = root.all(Secret.class).getFirst();
    byte[] expected = keys.capabilityKey(mac, 1);
    Path file = directory.resolve("master.key");
    String first = new KeyStoreText(List.of(FIRST)).text();
    SecretFiles.create(file, first.getBytes(StandardCharsets.US_ASCII));
    keys = new KeyRing(KeyStore.open(file));
    follow();

    Files.writeString(file, new KeyStoreText(List.of(SECOND)).text());
    keys.refresh();

    assertFalse(keys.canUnwrap(mac.wrapped()));
    assertArrayEquals(expected, keys.capabilityKey(mac, 1));
  }

  @Test
  void aFileKeyIsTheSameUnderTheNextKeyOfItsNamespace() {
    FileKey before = fileKey();
    byte[] clear = keys.unwrapFileKey(before, demo());

    done(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    follow();

    assertArrayEquals(clear, keys.unwrapFileKey(before, demo()));
    FileKey after = before.withWrapped(new WrappedKey(2, keys.rewrap(before, demo()).get()));
    done(new DropRetiredKeys(1, 2));
    follow();
    assertEquals(List.of(), root.all(RetiredKey.class));
    assertArrayEquals(clear, keys.unwrapFileKey(after, demo()));
    KeyUnavailableException gone =
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(before, demo()));
    assertTrue(!gone.destroyed(), "a server that is behind asks again");
  }

  @Test
  void whatIsDestroyedNeverComesBackAndTheNamespaceCanBeUsedAgain() {
    FileKey lost = fileKey();
    rejected(ErrorCode.INVALID_ARGUMENT, new EraseNamespaceKeys(ADMIN, "demo", "Demo"));
    rejected(ErrorCode.NOT_PERMITTED, new EraseNamespaceKeys(ALICE, "demo", "demo"));
    done(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    follow();

    done(new EraseNamespaceKeys(ADMIN, "demo", "demo"));
    follow();

    assertTrue(root.all(RetiredKey.class).stream().allMatch(RetiredKey::isDestroyed));
    assertTrue(
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(lost, demo()))
            .destroyed());
    assertTrue(assertThrows(KeyUnavailableException.class, this::fileKey).destroyed());
    done(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    follow();
    FileKey fresh = fileKey();
    assertEquals(3, fresh.wrapped().version());
    assertEquals(32, keys.unwrapFileKey(fresh, demo()).length);
    assertEquals(Optional.empty(), keys.rewrap(lost, demo()));
    assertTrue(
        assertThrows(KeyUnavailableException.class, () -> keys.unwrapFileKey(lost, demo()))
            .destroyed());
  }

  @Test
  void everythingIsUnderTheNewMasterKeyAtOnceOrNothing() {
    done(new RotateNamespaceKey(ADMIN, "demo", newKey()));
    FileKey file = fileKey();
    byte[] clear = keys.unwrapFileKey(file, demo());
    WrappedKey early = newKey();
    keys = new KeyRing(store(FIRST, SECOND));
    ActiveMasterKey use = new ActiveMasterKey(2, SECOND.name(), 5);
    rejected(ErrorCode.RETRY, new RotateMasterKey(ADMIN, use, NOTHING));

    done(new RotateMasterKey(ADMIN, use, rewrapped()));

    keys = new KeyRing(store(SECOND)); // the first one is gone
    follow();
    assertEquals(SECOND.name(), keys.activeMasterKey(root.all(Secret.class)).name());
    assertArrayEquals(clear, keys.unwrapFileKey(file, demo()));
    assertEquals(2, keys.availableMasterKeys().version());
    rejected(ErrorCode.RETRY, new RotateNamespaceKey(ADMIN, "demo", early));
    rejected(ErrorCode.RETRY, new RotateMasterKey(ADMIN, use, rewrapped()));
  }

  private List<RotateMasterKey.Rewrapped> rewrapped() {
    List<byte[]> all = new ArrayList<>();
    root.all(Secret.class).forEach(row -> all.add(row.wrapped()));
    root.all(Namespace.class).forEach(row -> all.add(row.wrappedKey()));
    root.all(RetiredKey.class).forEach(row -> all.add(row.wrapped()));
    MasterKey present = keys.activeMasterKey(root.all(Secret.class));
    MasterKey newest = keys.newestMasterKey();
    return all.stream()
        .map(was -> new RotateMasterKey.Rewrapped(was, keys.rewrap(was, present, newest)))
        .toList();
  }

  /// The data group's side: what group 0 says of the namespace.
  private static void adopt(Scene fixture, Namespace anew) {
    ImportClusterMap now = Scene.adoption(1);
    fixture.done(new ImportClusterMap(5, 1, now.cluster(), 0, List.of(), List.of(), List.of(anew)));
  }

  @Test
  void nothingIsWrittenUnderAKeyThatWasDestroyed() {
    Scene fixture = new Scene();
    Inode file = fixture.file(ALICE, "f", 0644);
    long session = fixture.session(ALICE);
    List<ChunkId> chunks = fixture.chunks(ALICE, session, 2);
    Namespace demo = Scene.adoption(1).namespaces().get(0);

    adopt(fixture, demo.withKey(new byte[0], 1));
    adopt(fixture, demo.withKey(new byte[40], 2));

    NewChunk first = fixture.written(session, chunks.get(0), 0, 10, 3);
    fixture.rejected(ErrorCode.KEY_DESTROYED, fixture.commit(ALICE, session, file, first));
    AllocationRequest none = new AllocationRequest(session, 0, 0, List.of(), 0);
    fixture.done(new OpenForWrite(fixture.tick(), ALICE, Scene.at("f"), fixture.key(), none));
    assertEquals(1, fixture.store().all(FileKey.class).size(), "the lost key went");
    fixture.done(fixture.commit(ALICE, session, fixture.stat("f"), first));
  }

  @Test
  void aFileKeyFromBeforeARotationIsAskedForAgain() {
    Scene fixture = new Scene();
    adopt(fixture, Scene.adoption(1).namespaces().get(0).withKey(new byte[40], 2));
    Command late =
        new CreateFile(
            fixture.tick(),
            ALICE,
            Scene.at("f"),
            Mode.of(0644),
            new CreateFile.Empty(Scene.KEY, new AllocationRequest(0, 0, 0, List.of(), 0)));

    Outcome.Rejected refusal = assertInstanceOf(Outcome.Rejected.class, fixture.run(late));

    assertEquals(ErrorCode.RETRY, refusal.code());
    assertEquals(List.of(), fixture.store().all(FileKey.class));
  }
}
