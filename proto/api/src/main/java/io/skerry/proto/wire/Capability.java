package io.skerry.proto.wire;

import com.google.protobuf.ByteString;
import io.skerry.proto.rpc.CapabilityTerms;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.Secret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// An expiring permission for one principal to perform one operation on one chunk at one storage
/// node. Its {@link #canonicalBytes} are signed with that node's capability key ({@link
/// Macs#sign}). Immutable.
///
/// @param principal role and name from the bearer's certificate, such as `user/alice`
/// @param node ID of the storage node at which the capability is valid
/// @param expiresAtMillis expiry in epoch milliseconds, on the metadata leader's clock
/// @param origin a serialized `ChunkOriginInfo` from which the node obtains the chunk; empty if the
///   node stores it
public record Capability(
    ChunkId chunk,
    int pg,
    int epoch,
    ChunkOperation operation,
    String principal,
    int node,
    long expiresAtMillis,
    ByteString origin,
    Terms terms)
    implements Secret {
  /// The part of a capability that depends on the chunk's namespace.
  ///
  /// @param namespace the ID under which the traffic is counted; 0 for maintenance
  /// @param maxBytes the greatest plaintext length that may be written
  /// @param bandwidth the namespace's limit in bytes per second; 0 if none applies
  public record Terms(int namespace, int maxBytes, long bandwidth) {
    /// The terms for maintenance, which no limit applies to.
    public static final Terms NONE = new Terms(0, BlockLayout.MAX_CHUNK_BYTES, 0);

    public static Terms of(CapabilityTerms message) {
      return new Terms(
          message.getNamespace(),
          message.hasMaxBytes() ? message.getMaxBytes() : NONE.maxBytes(),
          message.getBandwidth());
    }

    public CapabilityTerms message() {
      var message = CapabilityTerms.newBuilder().setNamespace(namespace).setBandwidth(bandwidth);
      return (maxBytes == NONE.maxBytes() ? message : message.setMaxBytes(maxBytes)).build();
    }
  }

  /// Returns the bytes to sign, big-endian: format tag 1, chunk ID, pg, epoch, operation, node,
  /// expiry, the three terms, length of the origin, origin, principal.
  public byte[] canonicalBytes() {
    byte[] name = principal.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + ChunkId.BYTES + 16 + 8 + 16 + 4 + origin.size() + name.length)
        .put((byte) 1)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .putInt(pg)
        .putInt(epoch)
        .putInt(operation.number())
        .putInt(node)
        .putLong(expiresAtMillis)
        .putInt(terms.namespace())
        .putInt(terms.maxBytes())
        .putLong(terms.bandwidth())
        .putInt(origin.size())
        .put(origin.asReadOnlyByteBuffer())
        .put(name)
        .array();
  }
}
