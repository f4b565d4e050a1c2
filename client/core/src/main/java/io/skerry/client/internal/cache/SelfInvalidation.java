package io.skerry.client.internal.cache;

import io.grpc.MethodDescriptor;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.RequestId;
import java.util.Map;
import java.util.Optional;

/// A change that this client asks for, and what it has done about the answers that it keeps. It
/// says so with the request, which saves the service a round of asking (ADR 0087).
public record SelfInvalidation(MetadataCache cache, Foreseen foreseen) {
  /// What a change does to the file that it names.
  enum Kind {
    ADDING,
    REMOVING,
    ATTRIBUTES
  }

  private static final Map<MethodDescriptor<?, ?>, Kind> KINDS =
      Map.of(
          NamespaceServiceGrpc.getCreateFileMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getMakeDirectoryMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getMakeLinkMethod(), Kind.ATTRIBUTES,
          NamespaceServiceGrpc.getMakeNodeMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getMakeSymbolicLinkMethod(), Kind.ADDING,
          NamespaceServiceGrpc.getRemoveDirectoryMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getRenameMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getUnlinkMethod(), Kind.REMOVING,
          NamespaceServiceGrpc.getSetAttributesMethod(), Kind.ATTRIBUTES);

  /// Empty for changes of which nothing is foreseen.
  static Optional<Kind> kind(MethodDescriptor<?, ?> method) {
    return Optional.ofNullable(KINDS.get(method));
  }

  /// The request's number with what the service should know.
  public RequestId on(RequestId id) {
    return foreseen.getDirectory() == 0 && foreseen.getReturnedCount() == 0
        ? id
        : id.toBuilder().setForeseen(foreseen).build();
  }

  /// The change is made, or never will be.
  public void decided() {
    cache.decided(foreseen);
  }
}
