package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTarget.OpenProof;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Converts a request's file reference, either a path or an open handle, to a [FileTarget].
final class TargetResolver {
  private final RequestResolver resolver;
  private final ReadHandles handles;

  TargetResolver(RequestResolver resolver, ReadHandles handles) {
    this.resolver = resolver;
    this.handles = handles;
  }

  FileTarget resolve(FileRef file, RequestResolver.Location location, Caller caller) {
    FileTarget target = RequestMapper.target(file, location.namespace());
    if (file.getHandle().isEmpty()) {
      return target;
    }
    if (!target.names().isEmpty()) {
      throw RequestMapper.invalid(
          "a request with a handle must identify the file by inode, not by path");
    }
    ReadHandles.VerifiedHandle opened =
        handles.verify(file.getHandle(), caller.principal(), resolver.snapshot().macSecrets());
    if (opened.namespace() != target.namespace() || !opened.inode().equals(target.base())) {
      throw new RpcException(ErrorCode.CAPABILITY_REFUSED, "the handle is for another file");
    }
    return new FileTarget(
        target.namespace(),
        target.base(),
        List.of(),
        target.follow(),
        accessOf(opened, location.replica().openFiles()));
  }

  /// Returns the access that a handle confers. An expired handle confers none unless the file has
  /// an open-file lease.
  private static OpenProof accessOf(ReadHandles.VerifiedHandle opened, OpenFileTable openFiles) {
    if (!opened.unexpired() && !openFiles.isLeased(opened.namespace(), opened.inode())) {
      return OpenProof.NONE;
    }
    if (opened.writable()) {
      return opened.unexpired() ? OpenProof.RECENT_FOR_WRITE : OpenProof.LEASED_FOR_WRITE;
    }
    return opened.unexpired() ? OpenProof.RECENT : OpenProof.LEASED;
  }
}
