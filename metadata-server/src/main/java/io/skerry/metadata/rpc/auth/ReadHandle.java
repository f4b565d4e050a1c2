package io.skerry.metadata.rpc.auth;

import io.skerry.proto.types.InodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Proof that a principal has opened one version of a file, which lets it continue reading without
/// another path lookup. Clients rely only on the order of the first two fields.
///
/// @param keyVersion version of the MAC secret that signs the handle
/// @param principal includes the scope of the credential
/// @param expiresAtMillis expiry according to the metadata leader's clock
/// @param writable whether the file was opened for writing
record ReadHandle(
    int keyVersion,
    long incarnation,
    int namespace,
    InodeId inode,
    long version,
    String principal,
    long expiresAtMillis,
    boolean writable) {
  private static final byte READ_FORMAT = 3;
  private static final byte WRITE_FORMAT = 5;
  private static final int FIXED_BYTES = 1 + 4 + 8 + 4 + 8 + 8 + 8;
  private static final int MAX_PRINCIPAL_BYTES = 512;

  /// Encodes, big-endian: format tag (3, or 5 if writable), key version, incarnation, namespace,
  /// inode, version, expiry, principal.
  byte[] canonicalBytes() {
    byte[] name = principal.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(FIXED_BYTES + name.length)
        .put(writable ? WRITE_FORMAT : READ_FORMAT)
        .putInt(keyVersion)
        .putLong(incarnation)
        .putInt(namespace)
        .putLong(inode.value())
        .putLong(version)
        .putLong(expiresAtMillis)
        .put(name)
        .array();
  }

  /// Decodes a handle. Returns empty if it is malformed.
  static Optional<ReadHandle> parse(byte[] canonical) {
    int principalLength = canonical.length - FIXED_BYTES;
    if (principalLength < 1 || principalLength > MAX_PRINCIPAL_BYTES) {
      return Optional.empty();
    }
    byte format = canonical[0];
    if (format != READ_FORMAT && format != WRITE_FORMAT) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(canonical, 1, FIXED_BYTES - 1);
    int keyVersion = bytes.getInt();
    long incarnation = bytes.getLong();
    int namespace = bytes.getInt();
    long inode = bytes.getLong();
    long version = bytes.getLong();
    long expiresAtMillis = bytes.getLong();
    if (inode <= 0) {
      return Optional.empty();
    }
    String principal = new String(canonical, FIXED_BYTES, principalLength, StandardCharsets.UTF_8);
    return Optional.of(
        new ReadHandle(
            keyVersion,
            incarnation,
            namespace,
            new InodeId(inode),
            version,
            principal,
            expiresAtMillis,
            format == WRITE_FORMAT));
  }
}
