package io.skerry.transport.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.Metadata;
import io.skerry.proto.rpc.ImpersonatedIdentity;
import io.skerry.proto.types.PosixId;
import java.util.List;
import java.util.Optional;

/// The POSIX credentials of the user that a caller asks to impersonate. The metadata server
/// authorizes the impersonation on every call (ADR 0007). IDs are unsigned. Immutable.
///
/// @param groups supplementary group IDs; at most [#MAX_GROUPS]
public record Impersonation(int uid, int gid, List<Integer> groups) {
  /// The request header that carries the result of [#bytes].
  public static final Metadata.Key<byte[]> HEADER =
      Metadata.Key.of("skerry-impersonation-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /// The impersonation requested by the current call, if any.
  public static final Context.Key<Impersonation> CLAIM = Context.key("skerry-impersonation");

  /// Limited by the maximum size of the request headers.
  public static final int MAX_GROUPS = 512;

  public Impersonation {
    groups = List.copyOf(groups);
    if (uid == PosixId.INVALID
        || gid == PosixId.INVALID
        || groups.size() > MAX_GROUPS
        || groups.contains(PosixId.INVALID)) {
      throw new IllegalArgumentException(
          "invalid impersonation (reserved ID or too many groups): "
              + Integer.toUnsignedString(uid)
              + ':'
              + Integer.toUnsignedString(gid));
    }
  }

  public byte[] bytes() {
    return ImpersonatedIdentity.newBuilder()
        .setUid(uid)
        .setGid(gid)
        .addAllGroups(groups)
        .build()
        .toByteArray();
  }

  /// Parses a header value. Returns empty if it is malformed.
  public static Optional<Impersonation> parse(byte[] bytes) {
    try {
      ImpersonatedIdentity message = ImpersonatedIdentity.parseFrom(bytes);
      return Optional.of(
          new Impersonation(message.getUid(), message.getGid(), message.getGroupsList()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
