package io.skerry.metadata.rpc.auth;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.transport.security.KeyStoreText;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P5: what opens a file's further extents is the reader's own, for this version, and for a while.
final class P5ReadHandleTest {
  private static final long INCARNATION = 0x0102030405L;
  private static final String BOBS = "user/bob";
  private static final long LIFE = ReadHandles.TTL_MILLIS;

  private final KeyStore master =
      new KeyStore(new KeyStoreText(List.of(new KeyStoreText.Local(new byte[32]))));
  private final KeyRing keys = new KeyRing(master);
  private final List<Secret> macs = List.of(secret(1), secret(2));
  private final Scene fixture = new Scene();
  private long millis = 1_000_000;
  private final ReadHandles handles =
      new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION);

  private Secret secret(int version) {
    byte[] plain = new byte[32];
    plain[0] = (byte) version;
    return new Secret(Secret.Kind.MAC, version, master.newest().wrap(plain));
  }

  @BeforeEach
  void makeFile() {
    fixture.directory(ALICE, "open", 0755);
    fixture.file(ALICE, "open/file", 0644);
  }

  private Inode file() {
    return fixture.stat("open/file");
  }

  private long shown(ByteString handle, String principal, InodeId inode) {
    return handles.version(
        handle, new ReadHandles.Subject(principal, Scene.NAMESPACE, inode), macs);
  }

  private void refused(ByteString handle, String principal, InodeId inode) {
    RpcException failure = assertThrows(RpcException.class, () -> shown(handle, principal, inode));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure.code());
  }

  @Test
  void aHandleOpensOneVersionOfOneFileForOnePrincipal() {
    ByteString handle = handles.issue(file(), BOBS, macs, LIFE);

    assertEquals(file().version(), shown(handle, BOBS, file().id()));

    refused(handle, "user/alice", file().id());
    refused(handle, "user/bobby", file().id());
    refused(handle, BOBS, new InodeId(file().id().value() + 1));
    ReadHandles.Subject elsewhere = new ReadHandles.Subject(BOBS, 2, file().id());
    assertThrows(RpcException.class, () -> handles.version(handle, elsewhere, macs));
  }

  @Test
  void noKeyServiceIsAskedOnAConnectionsThread() {
    ByteString handle = handles.issue(file(), BOBS, macs, LIFE);
    ReadHandles started =
        new ReadHandles(new KeyRing(master), () -> Instant.ofEpochMilli(millis), INCARNATION);
    Runnable show = () -> assertTrue(started.verify(handle, BOBS, macs).unexpired());
    EventLoopStat glance = new EventLoopStat(() -> 0);

    assertThrows(BlockingPolicy.RestartException.class, () -> glance.run(show));
    show.run();
    glance.run(show);
  }

  @Test
  void aHandleExpires() {
    ByteString handle = handles.issue(file(), BOBS, macs, LIFE);
    millis += ReadHandles.TTL_MILLIS - 1;
    assertEquals(file().version(), shown(handle, BOBS, file().id()));

    millis++;

    refused(handle, BOBS, file().id());
  }

  @Test
  void aHandleThatWasTouchedOrMadeUpIsRefused() {
    ByteString handle = handles.issue(file(), BOBS, macs, LIFE);
    for (int i = 0; i < handle.size(); i++) {
      byte[] bytes = handle.toByteArray();
      bytes[i] ^= 1;
      refused(ByteString.copyFrom(bytes), BOBS, file().id());
    }
    for (int length : new int[] {1, 31, 32, 33, 72, 73, 74, handle.size() - 1}) {
      refused(handle.substring(0, length), BOBS, file().id());
    }
    refused(ByteString.copyFrom(new byte[100_000]), BOBS, file().id());
  }

  @Test
  void aHandleOutlivesTheChangeOfSecretsButNotItsSecretNorAnotherIncarnation() {
    ByteString old = handles.issue(file(), BOBS, macs.subList(0, 1), LIFE);
    assertEquals(file().version(), shown(old, BOBS, file().id()));
    ReadHandles.Subject shown = new ReadHandles.Subject(BOBS, Scene.NAMESPACE, file().id());
    List<Secret> later = macs.subList(1, 2);
    assertThrows(RpcException.class, () -> handles.version(old, shown, later));

    ReadHandles restored =
        new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION + 1);
    assertThrows(RpcException.class, () -> restored.version(old, shown, macs));
  }

  @Test
  void whatWasOpenedIsKnownAfterItsHandleHasExpiredButByItsPrincipalOnly() {
    ByteString handle = handles.issue(file(), BOBS, macs, LIFE);
    millis += 10 * ReadHandles.TTL_MILLIS;

    ReadHandles.VerifiedHandle opened = handles.verify(handle, BOBS, macs);
    assertEquals(
        new ReadHandles.VerifiedHandle(
            Scene.NAMESPACE, file().id(), file().version(), false, false),
        opened);
    assertThrows(RpcException.class, () -> handles.verify(handle, "user/alice", macs));
    ReadHandles restored =
        new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION + 1);
    assertThrows(RpcException.class, () -> restored.verify(handle, BOBS, macs));
  }

  @Test
  void aHandleSaysWhetherItsOpenWasForWriting() {
    ByteString handle = handles.issueWritable(file(), BOBS, macs, LIFE);
    assertEquals(
        new ReadHandles.VerifiedHandle(Scene.NAMESPACE, file().id(), file().version(), true, true),
        handles.verify(handle, BOBS, macs));
    byte[] altered = handles.issue(file(), BOBS, macs, LIFE).toByteArray();
    altered[0] = handle.byteAt(0);
    assertThrows(
        RpcException.class, () -> handles.verify(ByteString.copyFrom(altered), BOBS, macs));
  }

  @Test
  void theProofOfChunksIsForTheseOfThisVersionOfThisFile() {
    List<ChunkId> chunks = List.of(ChunkId.of(1, 1, 7), ChunkId.of(1, 1, 8));
    ReadHandles.VerifiedHandle opened =
        new ReadHandles.VerifiedHandle(Scene.NAMESPACE, file().id(), file().version(), true, false);
    ByteString proof = handles.chunkProof(file(), chunks, macs.subList(0, 1));
    handles.verifyChunkProof(opened, chunks, proof, macs);

    List<List<ChunkId>> others =
        List.of(List.of(), chunks.subList(0, 1), chunks.reversed(), List.of(ChunkId.of(1, 1, 9)));
    others.forEach(other -> unproven(opened, other, proof));
    unproven(
        new ReadHandles.VerifiedHandle(2, opened.inode(), opened.version(), true, false),
        chunks,
        proof);
    unproven(
        new ReadHandles.VerifiedHandle(
            Scene.NAMESPACE, new InodeId(99), opened.version(), true, false),
        chunks,
        proof);
    unproven(
        new ReadHandles.VerifiedHandle(
            Scene.NAMESPACE, opened.inode(), opened.version() + 1, true, false),
        chunks,
        proof);
    unproven(opened, chunks, ByteString.EMPTY);
    unproven(opened, chunks, handles.issue(file(), BOBS, macs, LIFE));
  }

  private void unproven(ReadHandles.VerifiedHandle opened, List<ChunkId> chunks, ByteString proof) {
    RpcException failure =
        assertThrows(
            RpcException.class, () -> handles.verifyChunkProof(opened, chunks, proof, macs));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure.code());
  }

  @Test
  void bytesAreFixed() {
    ReadHandle handle =
        new ReadHandle(7, INCARNATION, 3, new InodeId(9), 5, BOBS, 1_000_000, false);

    assertEquals(
        "03"
            + "00000007"
            + "0000000102030405"
            + "00000003"
            + "0000000000000009"
            + "0000000000000005"
            + "00000000000f4240"
            + "757365722f626f62",
        HexFormat.of().formatHex(handle.canonicalBytes()));
    assertEquals(handle, ReadHandle.parse(handle.canonicalBytes()).orElseThrow());
  }

  private static OpenForRead held(Caller caller, Inode file, long version) {
    FileTarget number = new FileTarget(Scene.NAMESPACE, file.id(), List.of());
    return new OpenForRead(caller, number, /* held= */ true, 0, 10, version);
  }

  private void chmod(String path, int mode) {
    OptionalInt none = OptionalInt.empty();
    OptionalLong never = OptionalLong.empty();
    fixture.done(
        new SetAttributes(
            fixture.tick(),
            ALICE,
            at(path),
            new AttributeChange(OptionalInt.of(mode), none, none, never, never, false, false)));
  }

  private void refused(ErrorCode expected, OpenForRead query) {
    RejectedException refused =
        assertThrows(RejectedException.class, () -> query.execute(fixture.store()));
    assertEquals(expected, refused.code());
  }

  @Test
  void whoHoldsAFileReadsOnAfterTheDoorAboveIsClosedOrTheFileMoved() throws RejectedException {
    Inode file = file();
    chmod("open", 0700);
    refused(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, at("open/file"), 0, 10, 0));
    assertEquals(file.id(), held(BOB, file, 1).execute(fixture.store()).inode().id());

    Rename away =
        new Rename(fixture.tick(), ALICE, at("open/file"), at("moved"), Rename.RenameMode.REPLACE);
    fixture.done(away);

    assertEquals(file.id(), held(BOB, file, 1).execute(fixture.store()).inode().id());
  }

  @Test
  void whatTheFileItselfSaysCountsAtOnce() {
    Inode file = file();
    refused(ErrorCode.VERSION_CONFLICT, held(BOB, file, 2));

    chmod("open/file", 0600);

    refused(ErrorCode.PERMISSION_DENIED, held(BOB, file, 1));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("open/file")));
    refused(ErrorCode.STALE, held(BOB, file, 1));
    fixture.directory(ALICE, "other", 0755);
    refused(ErrorCode.IS_A_DIRECTORY, held(BOB, fixture.stat("other"), 1));
  }

  @Test
  void handlesFollowEachOtherWhileAWayToTheFileIsOpen() throws RejectedException {
    fixture.directory(ALICE, "open/below", 0755);
    fixture.done(
        new Rename(
            fixture.tick(), ALICE, at("open/file"), at("open/below/f"), Rename.RenameMode.REPLACE));
    Inode moved = fixture.stat("open/below/f");
    readsOn(BOB, moved);

    for (String adapter : List.of("open", "open/below")) {
      chmod(adapter, 0744);
      assertEquals(0, ReadHandles.ttlMillis(fixture.store(), BOB, moved));
      refused(ErrorCode.CAPABILITY_REFUSED, byExpiredHandle(BOB, moved));
      readsOn(ALICE, moved);
      chmod(adapter, 0755);
    }

    chmod("open", 0700);
    fixture.done(new MakeLink(fixture.tick(), ALICE, at("open/below/f"), at("second")));
    readsOn(BOB, fixture.stat("second"));
  }

  @Test
  void noLinkLeadsRoundAClosedDoorNorRoundOneThatIsRemoved() {
    chmod("open/file", 0666);
    fixture.directory(ALICE, "bobs", 0777);
    FileTarget old = expired(file());
    fixture.done(new MakeLink(fixture.tick(), BOB, old, at("bobs/in-time")));
    fixture.done(new Unlink(fixture.tick(), BOB, at("bobs/in-time")));

    chmod("open", 0700);
    fixture.rejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, old, at("bobs/f")));
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("open")));
    // Who holds what has been removed gets new handles.
    FileTarget fresh =
        new FileTarget(Scene.NAMESPACE, old.base(), List.of(), false, FileTarget.OpenProof.RECENT);
    fixture.rejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, fresh, at("bobs/f")));
    fixture.rejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, old, at("bobs/f")));
  }

  private void readsOn(Caller caller, Inode file) throws RejectedException {
    assertEquals(LIFE, ReadHandles.ttlMillis(fixture.store(), caller, file));
    assertEquals(file.id(), byExpiredHandle(caller, file).execute(fixture.store()).inode().id());
  }

  private static OpenForRead byExpiredHandle(Caller caller, Inode file) {
    return new OpenForRead(caller, expired(file), 0, 10, 0);
  }

  private static FileTarget expired(Inode file) {
    return new FileTarget(
        Scene.NAMESPACE, file.id(), List.of(), false, FileTarget.OpenProof.LEASED);
  }

  @Test
  void aPersonsGrantToReadEndsWithinAMinuteOfTheRightsThatItWasGivenBy() {
    long grant = grantMillis(300_000, ChunkOperation.READ, BOBS);

    assertTrue(RootGroupCache.MAX_STALENESS.toMillis() + grant <= 60_000);
    assertTrue(LIFE + grant <= 60_000);
    assertTrue(RequestMapper.MAX_STALENESS_MILLIS < LIFE, "which is taken off a handle's life");
    assertEquals(25_000, grant);
    assertEquals(25_000, grantMillis(300_000, ChunkOperation.READ, "admin/admin"));
    assertEquals(10_000, grantMillis(10_000, ChunkOperation.READ, BOBS));
    assertEquals(300_000, grantMillis(300_000, ChunkOperation.WRITE, BOBS));
    assertEquals(300_000, grantMillis(300_000, ChunkOperation.READ, "worker/w1"));
    assertEquals(300_000, grantMillis(300_000, ChunkOperation.READ, "storage/s1"));
  }

  private long grantMillis(int configured, ChunkOperation operation, String principal) {
    CapabilityIssuer grants =
        new CapabilityIssuer(keys, () -> Instant.ofEpochMilli(millis), INCARNATION, configured);
    CapabilityIssuer.ChunkAccess right =
        new CapabilityIssuer.ChunkAccess(ChunkId.of(1, 1, 7), operation, principal, List.of(1));
    return grants.expiresAtMillis(right) - millis;
  }
}
