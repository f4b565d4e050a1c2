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

/// Files as requests name them: by the way there, or by the handle of an open.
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
      throw RequestMapper.invalid("with a handle a file is named by its inode alone");
    }
    ReadHandles.Opened opened =
        handles.opened(file.getHandle(), caller.principal(), access.rows().macSecrets());
    if (opened.namespace() != target.namespace() || !opened.inode().equals(target.base())) {
      throw new RpcException(ErrorCode.CAPABILITY_REFUSED, "the handle is for something else");
    }
    return new FileTarget(
        target.namespace(),
        target.base(),
        List.of(),
        target.follow(),
        worth(opened, place.replica().holds()));
  }

  /// A handle that nobody has kept alive is worth nothing.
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
