package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.proto.stored.StateIdentity;

/// Identifies the metadata group that a database, log entry or snapshot belongs to. Data with a
/// different identity is rejected.
public record GroupIdentity(String cluster, int group, long incarnation) {
  /// Precedes the protobuf message: a zero byte, which no protobuf parser accepts as a tag, and the
  /// format version.
  private static final ByteString HEADER = ByteString.copyFrom(new byte[] {0, 11});

  public byte[] encode() {
    StateIdentity stored =
        StateIdentity.newBuilder()
            .setCluster(cluster)
            .setGroup(group)
            .setIncarnation(incarnation)
            .build();
    return HEADER.concat(stored.toByteString()).toByteArray();
  }

  /// Returns whether the bytes are an identity in another format version, as opposed to a current
  /// or a corrupt one. The earliest builds wrote the message without a header.
  public static boolean isIncompatible(byte[] bytes) {
    if (bytes.length > HEADER.size() && bytes[0] == 0) {
      return bytes[1] > 0 && bytes[1] != HEADER.byteAt(1);
    }
    try {
      return !StateIdentity.parseFrom(bytes).getCluster().isEmpty();
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /// @throws CodecException if the bytes are not a valid identity
  public static GroupIdentity decode(byte[] bytes) {
    ByteString encoded = ByteString.copyFrom(bytes);
    if (!encoded.startsWith(HEADER)) {
      throw new CodecException("invalid group identity: unknown header");
    }
    StateIdentity stored;
    try {
      stored = StateIdentity.parseFrom(encoded.substring(HEADER.size()));
    } catch (InvalidProtocolBufferException e) {
      throw new CodecException("invalid group identity: " + e.getMessage(), e);
    }
    if (stored.getCluster().isEmpty()) {
      throw new CodecException("invalid group identity: missing cluster ID");
    }
    return new GroupIdentity(stored.getCluster(), stored.getGroup(), stored.getIncarnation());
  }

  @Override
  public String toString() {
    return "cluster " + cluster + ", group " + group + ", incarnation " + incarnation;
  }
}
