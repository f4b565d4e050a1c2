package io.skerry.metadata.rpc.auth;

import com.google.protobuf.ByteString;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Macs;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Issues and verifies signed [ReadHandle]s.
public final class ReadHandles {
  /// When access to an ancestor directory is revoked, readers of an open file lose access after at
  /// most this time plus the capability TTL.
  public static final long TTL_MILLIS = 30_000;

  private static final int MAC_BYTES = 32;
  private static final byte PROOF_FORMAT = 4;
  private static final int PROOF_FIXED_BYTES = 1 + 8 + 4 + 8 + 8;

  private final KeyRing keys;
  private final InstantSource clock;
  private final long incarnation;

  ReadHandles(KeyRing keys, InstantSource clock, long incarnation) {
    this.keys = keys;
    this.clock = clock;
    this.incarnation = incarnation;
  }

  /// Returns the TTL for a handle obtained through another handle or a retried request. It is 0 if
  /// the caller can no longer reach the file, so that chaining handles cannot outlast a revocation.
  public static long ttlMillis(StateReader state, Caller caller, Inode file) {
    return new PathWalk(state, caller).canStillReach(file) ? TTL_MILLIS : 0;
  }

  /// Issues a handle for the version of the file that the principal just opened.
  ///
  /// @param ttlMillis 0 for an expired handle, which only proves that the principal opened the file
  public ByteString issue(Inode file, String principal, List<Secret> macs, long ttlMillis) {
    return issue(file, principal, macs, ttlMillis, /* writable= */ false);
  }

  /// Like [#issue], for a file opened for writing.
  public ByteString issueWritable(Inode file, String principal, List<Secret> macs, long ttlMillis) {
    return issue(file, principal, macs, ttlMillis, /* writable= */ true);
  }

  private ByteString issue(
      Inode file, String principal, List<Secret> macs, long ttlMillis, boolean writable) {
    Secret secret = KeyRing.signing(macs);
    ReadHandle handle =
        new ReadHandle(
            secret.version(),
            incarnation,
            file.namespace(),
            file.id(),
            file.version(),
            principal,
            clock.millis() + ttlMillis,
            writable);
    return sign(handle, secret);
  }

  /// Signs an authentic handle again with the signing secret. Returns empty if it needs no renewal.
  public ByteString renew(ByteString handle, List<Secret> macs) {
    if (macs.size() == 1) {
      return ByteString.EMPTY;
    }
    Secret secret = KeyRing.signing(macs);
    ReadHandle old = authenticate(handle.toByteArray(), macs);
    // A handle forged with the previous secret could have any expiry.
    long expiresAtMillis = Math.min(old.expiresAtMillis(), clock.millis() + TTL_MILLIS);
    return old.keyVersion() >= secret.version()
        ? ByteString.EMPTY
        : sign(
            new ReadHandle(
                secret.version(),
                old.incarnation(),
                old.namespace(),
                old.inode(),
                old.version(),
                old.principal(),
                expiresAtMillis,
                old.writable()),
            secret);
  }

  /// Returns whether a handle claims to be signed with a secret that a rotation has retired.
  public boolean isRetired(ByteString handle, List<Secret> macs) {
    return unverified(handle)
        .filter(claim -> claim.incarnation() == incarnation)
        .filter(claim -> macs.stream().allMatch(mac -> mac.version() > claim.keyVersion()))
        .isPresent();
  }

  /// Returns the inode that a handle names, without checking its signature.
  public static Optional<InodeId> claimedInode(ByteString handle) {
    return unverified(handle).map(ReadHandle::inode);
  }

  private static Optional<ReadHandle> unverified(ByteString handle) {
    return ReadHandle.parse(
        handle.substring(0, Math.max(0, handle.size() - MAC_BYTES)).toByteArray());
  }

  private ByteString sign(ReadHandle handle, Secret secret) {
    byte[] bytes = handle.canonicalBytes();
    byte[] mac = Macs.sign(keys.readHandleKey(secret), bytes);
    return ByteString.copyFrom(bytes).concat(ByteString.copyFrom(mac));
  }

  /// Returns a MAC proving that the chunks belong to this version of the file. It is not bound to a
  /// principal.
  public ByteString chunkProof(Inode file, List<ChunkId> chunks, List<Secret> macs) {
    return proof(
        proofInput(file.namespace(), file.id(), file.version(), chunks), KeyRing.signing(macs));
  }

  /// Like the other overload, for chunks whose earlier proof has been verified.
  public ByteString chunkProof(VerifiedHandle opened, List<ChunkId> chunks, List<Secret> macs) {
    return proof(
        proofInput(opened.namespace(), opened.inode(), opened.version(), chunks),
        KeyRing.signing(macs));
  }

  private ByteString proof(byte[] input, Secret secret) {
    return proofPrefix(secret)
        .concat(ByteString.copyFrom(Macs.sign(keys.readHandleKey(secret), input)));
  }

  /// Returns the bytes with which all chunk proofs under this secret begin.
  public static ByteString proofPrefix(Secret secret) {
    return ByteString.copyFrom(ByteBuffer.allocate(Integer.BYTES).putInt(secret.version()).array());
  }

  /// The contents of an authentic handle, which may have expired.
  ///
  /// @param writable whether the file was opened for writing
  public record VerifiedHandle(
      int namespace, InodeId inode, long version, boolean unexpired, boolean writable) {}

  /// Verifies a handle, accepting expired ones.
  ///
  /// @throws RpcException `CAPABILITY_REFUSED` unless this cluster issued the handle to the
  ///   principal
  public VerifiedHandle verify(ByteString handle, String principal, List<Secret> macs) {
    ReadHandle valid = authenticate(handle.toByteArray(), macs);
    if (valid.incarnation() != incarnation || !valid.principal().equals(principal)) {
      throw refused("was issued to another principal or before a restore");
    }
    boolean unexpired = valid.expiresAtMillis() > clock.millis();
    return new VerifiedHandle(
        valid.namespace(), valid.inode(), valid.version(), unexpired, valid.writable());
  }

  /// @throws RpcException `CAPABILITY_REFUSED` unless the proof ties the chunks to the opened
  ///   version
  public void verifyChunkProof(
      VerifiedHandle opened, List<ChunkId> chunks, ByteString proof, List<Secret> macs) {
    byte[] bytes = proofInput(opened.namespace(), opened.inode(), opened.version(), chunks);
    boolean valid =
        macs.stream()
            .anyMatch(
                mac -> MessageDigest.isEqual(proof(bytes, mac).toByteArray(), proof.toByteArray()));
    if (!valid) {
      throw refused("does not cover these chunks");
    }
  }

  /// Encodes, big-endian: format tag (4), incarnation, namespace, inode, version, chunk IDs.
  private byte[] proofInput(int namespace, InodeId inode, long version, List<ChunkId> chunks) {
    ByteBuffer bytes =
        ByteBuffer.allocate(PROOF_FIXED_BYTES + chunks.size() * ChunkId.BYTES)
            .put(PROOF_FORMAT)
            .putLong(incarnation)
            .putInt(namespace)
            .putLong(inode.value())
            .putLong(version);
    chunks.forEach(chunk -> bytes.putLong(chunk.high()).putLong(chunk.low()));
    return bytes.array();
  }

  /// The principal and file that a handle must match.
  public record Subject(String principal, int namespace, InodeId inode) {}

  /// Verifies a handle and returns the file version that it grants access to.
  ///
  /// @throws RpcException `CAPABILITY_REFUSED` unless the handle is authentic, unexpired, and for
  ///   this principal and file
  public long version(ByteString handle, Subject subject, List<Secret> macs) {
    ReadHandle valid = authenticate(handle.toByteArray(), macs);
    boolean matches =
        valid.incarnation() == incarnation
            && valid.principal().equals(subject.principal())
            && valid.namespace() == subject.namespace()
            && valid.inode().equals(subject.inode());
    if (!matches) {
      throw refused("was issued for another principal or file, or before a restore");
    }
    if (valid.expiresAtMillis() <= clock.millis()) {
      throw refused("has expired; open the file again");
    }
    return valid.version();
  }

  private ReadHandle authenticate(byte[] handle, List<Secret> macs) {
    int end = Math.max(0, handle.length - MAC_BYTES);
    byte[] bytes = Arrays.copyOf(handle, end);
    byte[] mac = Arrays.copyOfRange(handle, end, handle.length);
    Optional<ReadHandle> claim = ReadHandle.parse(bytes);
    Optional<Secret> secret =
        claim.flatMap(
            read -> macs.stream().filter(m -> m.version() == read.keyVersion()).findFirst());
    if (secret.isPresent() && !keys.isCached(secret.get())) {
      EventLoopStat.requireOffEventLoop();
    }
    if (secret.isEmpty() || !Macs.verify(keys.readHandleKey(secret.get()), bytes, mac)) {
      throw refused("was not issued by this cluster, or its secret was retired");
    }
    return claim.get();
  }

  private static RpcException refused(String reason) {
    return new RpcException(ErrorCode.CAPABILITY_REFUSED, "the read handle " + reason);
  }
}
