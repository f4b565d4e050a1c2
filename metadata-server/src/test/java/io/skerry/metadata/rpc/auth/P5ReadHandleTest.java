package io.skerry.metadata.rpc.auth;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.Secret;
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

/// P5: a read handle is valid only for one principal, one file version and a limited time.
final class P5ReadHandleTest {
  private static final long INCARNATION = 0x0102030405L;
  private static final String BOB_PRINCIPAL = "user/bob";
  private static final long TTL_MILLIS = ReadHandles.TTL_MILLIS;

  private final KeyStore master =
      new KeyStore(new KeyStoreText(List.of(new KeyStoreText.Local(new byte[32]))));
  private final KeyRing keys = new KeyRing(master);
  private final List<Secret> macs = List.of(secret(1), secret(2));
  private final MetadataFixture fixture = new MetadataFixture();
  private long millis = 1_000_000;
  private final ReadHandles handles =
      new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION);

  private Secret secret(int version) {
    byte[] plain = new byte[32];
    plain[0] = (byte) version;
    return new Secret(Secret.Kind.MAC, version, master.newest().wrap(plain));
  }

  @BeforeEach
  void createFile() {
    fixture.mkdir(ALICE, "open", 0755);
    fixture.createFile(ALICE, "open/file", 0644);
  }

  private Inode file() {
    return fixture.stat("open/file");
  }

  private long verifiedVersion(ByteString handle, String principal, InodeId inode) {
    return handles.version(
        handle, new ReadHandles.Subject(principal, MetadataFixture.NAMESPACE, inode), macs);
  }

  private void assertRejected(ByteString handle, String principal, InodeId inode) {
    RpcException failure =
        assertThrows(RpcException.class, () -> verifiedVersion(handle, principal, inode));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure.code());
  }

  @Test
  void handleIsBoundToFileVersionAndPrincipal() {
    ByteString handle = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);

    assertEquals(file().version(), verifiedVersion(handle, BOB_PRINCIPAL, file().id()));

    assertRejected(handle, "user/alice", file().id());
    assertRejected(handle, "user/bobby", file().id());
    assertRejected(handle, BOB_PRINCIPAL, new InodeId(file().id().value() + 1));
    ReadHandles.Subject elsewhere = new ReadHandles.Subject(BOB_PRINCIPAL, 2, file().id());
    assertThrows(RpcException.class, () -> handles.version(handle, elsewhere, macs));
  }

  @Test
  void keyServiceIsNotCalledOnEventLoop() {
    ByteString handle = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);
    ReadHandles restarted =
        new ReadHandles(new KeyRing(master), () -> Instant.ofEpochMilli(millis), INCARNATION);
    Runnable verify = () -> assertTrue(restarted.verify(handle, BOB_PRINCIPAL, macs).unexpired());
    EventLoopStat eventLoop = new EventLoopStat(() -> 0);

    assertThrows(BlockingPolicy.RestartException.class, () -> eventLoop.run(verify));
    verify.run();
    eventLoop.run(verify);
  }

  @Test
  void handleExpires() {
    ByteString handle = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);
    millis += ReadHandles.TTL_MILLIS - 1;
    assertEquals(file().version(), verifiedVersion(handle, BOB_PRINCIPAL, file().id()));

    millis++;

    assertRejected(handle, BOB_PRINCIPAL, file().id());
  }

  @Test
  void tamperedOrForgedHandleIsRejected() {
    ByteString handle = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);
    for (int i = 0; i < handle.size(); i++) {
      byte[] bytes = handle.toByteArray();
      bytes[i] ^= 1;
      assertRejected(ByteString.copyFrom(bytes), BOB_PRINCIPAL, file().id());
    }
    for (int length : new int[] {1, 31, 32, 33, 72, 73, 74, handle.size() - 1}) {
      assertRejected(handle.substring(0, length), BOB_PRINCIPAL, file().id());
    }
    assertRejected(ByteString.copyFrom(new byte[100_000]), BOB_PRINCIPAL, file().id());
  }

  @Test
  void handleSurvivesRotationButNotSecretRemovalOrRestore() {
    ByteString old = handles.issue(file(), BOB_PRINCIPAL, macs.subList(0, 1), TTL_MILLIS);
    assertEquals(file().version(), verifiedVersion(old, BOB_PRINCIPAL, file().id()));
    ReadHandles.Subject subject =
        new ReadHandles.Subject(BOB_PRINCIPAL, MetadataFixture.NAMESPACE, file().id());
    List<Secret> later = macs.subList(1, 2);
    assertThrows(RpcException.class, () -> handles.version(old, subject, later));

    ReadHandles restored =
        new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION + 1);
    assertThrows(RpcException.class, () -> restored.version(old, subject, macs));
  }

  @Test
  void expiredHandleIdentifiesFileOnlyForItsPrincipal() {
    ByteString handle = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);
    millis += 10 * ReadHandles.TTL_MILLIS;

    ReadHandles.VerifiedHandle opened = handles.verify(handle, BOB_PRINCIPAL, macs);
    assertEquals(
        new ReadHandles.VerifiedHandle(
            MetadataFixture.NAMESPACE, file().id(), file().version(), false, false),
        opened);
    assertThrows(RpcException.class, () -> handles.verify(handle, "user/alice", macs));
    ReadHandles restored =
        new ReadHandles(keys, () -> Instant.ofEpochMilli(millis), INCARNATION + 1);
    assertThrows(RpcException.class, () -> restored.verify(handle, BOB_PRINCIPAL, macs));
  }

  @Test
  void handleRecordsWriteAccess() {
    ByteString handle = handles.issueWritable(file(), BOB_PRINCIPAL, macs, TTL_MILLIS);
    assertEquals(
        new ReadHandles.VerifiedHandle(
            MetadataFixture.NAMESPACE, file().id(), file().version(), true, true),
        handles.verify(handle, BOB_PRINCIPAL, macs));
    byte[] altered = handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS).toByteArray();
    altered[0] = handle.byteAt(0);
    assertThrows(
        RpcException.class,
        () -> handles.verify(ByteString.copyFrom(altered), BOB_PRINCIPAL, macs));
  }

  @Test
  void chunkProofIsBoundToChunksFileAndVersion() {
    List<ChunkId> chunks = List.of(ChunkId.of(1, 1, 7), ChunkId.of(1, 1, 8));
    ReadHandles.VerifiedHandle opened =
        new ReadHandles.VerifiedHandle(
            MetadataFixture.NAMESPACE, file().id(), file().version(), true, false);
    ByteString proof = handles.chunkProof(file(), chunks, macs.subList(0, 1));
    handles.verifyChunkProof(opened, chunks, proof, macs);

    List<List<ChunkId>> others =
        List.of(List.of(), chunks.subList(0, 1), chunks.reversed(), List.of(ChunkId.of(1, 1, 9)));
    others.forEach(other -> assertProofRejected(opened, other, proof));
    assertProofRejected(
        new ReadHandles.VerifiedHandle(2, opened.inode(), opened.version(), true, false),
        chunks,
        proof);
    assertProofRejected(
        new ReadHandles.VerifiedHandle(
            MetadataFixture.NAMESPACE, new InodeId(99), opened.version(), true, false),
        chunks,
        proof);
    assertProofRejected(
        new ReadHandles.VerifiedHandle(
            MetadataFixture.NAMESPACE, opened.inode(), opened.version() + 1, true, false),
        chunks,
        proof);
    assertProofRejected(opened, chunks, ByteString.EMPTY);
    assertProofRejected(opened, chunks, handles.issue(file(), BOB_PRINCIPAL, macs, TTL_MILLIS));
  }

  private void assertProofRejected(
      ReadHandles.VerifiedHandle opened, List<ChunkId> chunks, ByteString proof) {
    RpcException failure =
        assertThrows(
            RpcException.class, () -> handles.verifyChunkProof(opened, chunks, proof, macs));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, failure.code());
  }

  @Test
  void encodingIsStable() {
    ReadHandle handle =
        new ReadHandle(7, INCARNATION, 3, new InodeId(9), 5, BOB_PRINCIPAL, 1_000_000, false);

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

  private static OpenForRead openByHandle(Caller caller, Inode file, long version) {
    FileTarget target = new FileTarget(MetadataFixture.NAMESPACE, file.id(), List.of());
    return new OpenForRead(caller, target, /* alreadyOpen= */ true, 0, 10, version);
  }

  private void chmod(String path, int mode) {
    OptionalInt none = OptionalInt.empty();
    OptionalLong unchanged = OptionalLong.empty();
    fixture.runOk(
        new SetAttributes(
            fixture.tick(),
            ALICE,
            at(path),
            new AttributeChange(
                OptionalInt.of(mode), none, none, unchanged, unchanged, false, false)));
  }

  private void assertRejected(ErrorCode expected, OpenForRead query) {
    RejectedException refused =
        assertThrows(RejectedException.class, () -> query.execute(fixture.store()));
    assertEquals(expected, refused.code());
  }

  @Test
  void openFileStaysReadableAfterParentChmodOrRename() throws RejectedException {
    Inode file = file();
    chmod("open", 0700);
    assertRejected(ErrorCode.PERMISSION_DENIED, new OpenForRead(BOB, at("open/file"), 0, 10, 0));
    assertEquals(file.id(), openByHandle(BOB, file, 1).execute(fixture.store()).inode().id());

    Rename rename =
        new Rename(fixture.tick(), ALICE, at("open/file"), at("moved"), Rename.RenameMode.REPLACE);
    fixture.runOk(rename);

    assertEquals(file.id(), openByHandle(BOB, file, 1).execute(fixture.store()).inode().id());
  }

  @Test
  void changesToTheFileItselfApplyImmediately() {
    Inode file = file();
    assertRejected(ErrorCode.VERSION_CONFLICT, openByHandle(BOB, file, 2));

    chmod("open/file", 0600);

    assertRejected(ErrorCode.PERMISSION_DENIED, openByHandle(BOB, file, 1));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("open/file")));
    assertRejected(ErrorCode.STALE, openByHandle(BOB, file, 1));
    fixture.mkdir(ALICE, "other", 0755);
    assertRejected(ErrorCode.IS_A_DIRECTORY, openByHandle(BOB, fixture.stat("other"), 1));
  }

  @Test
  void handleIsRenewedWhileFileIsReachable() throws RejectedException {
    fixture.mkdir(ALICE, "open/below", 0755);
    fixture.runOk(
        new Rename(
            fixture.tick(), ALICE, at("open/file"), at("open/below/f"), Rename.RenameMode.REPLACE));
    Inode moved = fixture.stat("open/below/f");
    assertStillReadable(BOB, moved);

    for (String ancestor : List.of("open", "open/below")) {
      chmod(ancestor, 0744);
      assertEquals(0, ReadHandles.ttlMillis(fixture.store(), BOB, moved));
      assertRejected(ErrorCode.CAPABILITY_REFUSED, byExpiredHandle(BOB, moved));
      assertStillReadable(ALICE, moved);
      chmod(ancestor, 0755);
    }

    chmod("open", 0700);
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("open/below/f"), at("second")));
    assertStillReadable(BOB, fixture.stat("second"));
  }

  @Test
  void hardLinkCannotBypassInaccessibleOrDeletedParent() {
    chmod("open/file", 0666);
    fixture.mkdir(ALICE, "bobs", 0777);
    FileTarget old = expired(file());
    fixture.runOk(new MakeLink(fixture.tick(), BOB, old, at("bobs/in-time")));
    fixture.runOk(new Unlink(fixture.tick(), BOB, at("bobs/in-time")));

    chmod("open", 0700);
    fixture.assertRejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, old, at("bobs/f")));
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("open")));
    // Handles of a deleted file that is still open continue to be renewed.
    FileTarget fresh =
        new FileTarget(
            MetadataFixture.NAMESPACE, old.base(), List.of(), false, FileTarget.OpenProof.RECENT);
    fixture.assertRejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, fresh, at("bobs/f")));
    fixture.assertRejected(
        ErrorCode.CAPABILITY_REFUSED, new MakeLink(fixture.tick(), BOB, old, at("bobs/f")));
  }

  private void assertStillReadable(Caller caller, Inode file) throws RejectedException {
    assertEquals(TTL_MILLIS, ReadHandles.ttlMillis(fixture.store(), caller, file));
    assertEquals(file.id(), byExpiredHandle(caller, file).execute(fixture.store()).inode().id());
  }

  private static OpenForRead byExpiredHandle(Caller caller, Inode file) {
    return new OpenForRead(caller, expired(file), 0, 10, 0);
  }

  private static FileTarget expired(Inode file) {
    return new FileTarget(
        MetadataFixture.NAMESPACE, file.id(), List.of(), false, FileTarget.OpenProof.LEASED);
  }

  @Test
  void userReadAccessEndsWithinOneMinuteOfRevocation() {
    long grant = capabilityTtlMillis(300_000, ChunkOperation.READ, BOB_PRINCIPAL);

    assertTrue(RootGroupCache.MAX_STALENESS.toMillis() + grant <= 60_000);
    assertTrue(TTL_MILLIS + grant <= 60_000);
    assertTrue(
        RequestMapper.MAX_STALENESS_MILLIS < TTL_MILLIS,
        "the allowed staleness is subtracted from the handle's TTL");
    assertEquals(25_000, grant);
    assertEquals(25_000, capabilityTtlMillis(300_000, ChunkOperation.READ, "admin/admin"));
    assertEquals(10_000, capabilityTtlMillis(10_000, ChunkOperation.READ, BOB_PRINCIPAL));
    assertEquals(300_000, capabilityTtlMillis(300_000, ChunkOperation.WRITE, BOB_PRINCIPAL));
    assertEquals(300_000, capabilityTtlMillis(300_000, ChunkOperation.READ, "worker/w1"));
    assertEquals(300_000, capabilityTtlMillis(300_000, ChunkOperation.READ, "storage/s1"));
  }

  private long capabilityTtlMillis(int configured, ChunkOperation operation, String principal) {
    CapabilityIssuer issuer =
        new CapabilityIssuer(keys, () -> Instant.ofEpochMilli(millis), INCARNATION, configured);
    CapabilityIssuer.ChunkAccess access =
        new CapabilityIssuer.ChunkAccess(ChunkId.of(1, 1, 7), operation, principal, List.of(1));
    return issuer.expiresAtMillis(access) - millis;
  }
}
