package io.skerry.client.internal.cache;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import java.util.Map;
import java.util.Optional;

/// The cache invalidation performed ahead of a local mutation. It is sent with the request, which
/// saves the server a recall round trip (ADR 0012).
public record SelfInvalidation(MetadataCache cache, SelfInvalidationInfo message) {
  /// The effect of a mutation on its path.
  enum Kind {
    ADDING,
    REMOVING,
    ATTRIBUTES
  }

  private static final Map<MethodDescriptor<?, ?>, Kind> KINDS =
      Map.of(
          NamespaceServiceGrpc.getCreateFileMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getCreateDirectoryMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getCreateHardLinkMethod(), Kind.ATTRIBUTES,
          NamespaceServiceGrpc.getCreateSpecialFileMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getCreateSymbolicLinkMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getRemoveDirectoryMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getRenameMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getUnlinkMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getSetAttributesMethod(), Kind.ATTRIBUTES);

  /// Returns empty for methods without self-invalidation.
  static Optional<Kind> kind(MethodDescriptor<?, ?> method) {
    return Optional.ofNullable(KINDS.get(method));
  }

  /// Returns the request ID with this invalidation attached.
  public RequestId attachTo(RequestId id) {
    return message.getDirectory() == 0 && message.getReleasedCount() == 0
        ? id
        : id.toBuilder().setSelfInvalidation(message).build();
  }

  /// Records that the mutation was applied or definitively rejected.
  public void complete() {
    cache.completeSelfInvalidation(message);
  }
}
