package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.ReadHandles;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTarget.Opened;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Converts a request's file reference, either a path or an open handle, to a [FileTarget].
final class TargetResolver {
  private final RequestResolver access;
  private final ReadHandles handles;

  TargetResolver(RequestResolver access, ReadHandles handles) {
    this.access = access;
    this.handles = handles;
  }

  FileTarget of(FileRef file, RequestResolver.Place place, Caller caller) {
    FileTarget target = RequestMapper.target(file, place.namespace());
    if (file.getHandle().isEmpty()) {
      return target;
    }
    if (!target.names().isEmpty()) {
      throw RequestMapper.invalid("a request with a handle must identify the file by inode, not by path");
    }
    ReadHandles.Opened opened =
        handles.opened(file.getHandle(), caller.principal(), access.rows().macSecrets());
    if (opened.namespace() != target.namespace() || !opened.inode().equals(target.base())) {
      throw new RpcException(ErrorCode.CAPABILITY_REFUSED, "the handle is for another file");
    }
    return new FileTarget(
        target.namespace(),
        target.base(),
        List.of(),
        target.follow(),
        worth(opened, place.replica().holds()));
  }

  /// Returns the access that a handle confers. An expired handle confers none unless the file has
  /// an open-file lease.
  private static Opened worth(ReadHandles.Opened opened, OpenFileTable book) {
    if (!opened.lately() && !book.held(opened.namespace(), opened.inode())) {
      return Opened.NO;
    }
    if (opened.writes()) {
      return opened.lately() ? Opened.LATELY_TO_WRITE : Opened.HELD_TO_WRITE;
    }
    return opened.lately() ? Opened.LATELY : Opened.HELD;
  }
}
