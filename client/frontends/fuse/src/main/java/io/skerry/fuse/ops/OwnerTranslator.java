package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.RequestHandler;
import io.skerry.fuse.protocol.RequestHeader;
import java.util.function.IntUnaryOperator;

/// Translates the owners in requests and replies, so that other handlers see only the cluster's
/// IDs.
public final class OwnerTranslator implements RequestHandler {
  private final HostIds ids;
  private final RequestHandler next;
  private final IntUnaryOperator uids;
  private final IntUnaryOperator gids;

  public OwnerTranslator(RequestDispatcher dispatcher, RequestHandler next) {
    this.ids = dispatcher.callers.ids();
    this.next = next;
    uids = id -> ids.known().users().toLocal(id);
    gids = id -> ids.known().groups().toLocal(id);
  }

  @Override
  public void init(boolean directIoMmap) {
    next.init(directIoMmap);
  }

  @Override
  public boolean leasesListings() {
    return next.leasesListings();
  }

  @Override
  public void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    HostIds.Maps maps = operation instanceof Operation.OnNode ? ids.current() : ids.known();
    reply.translateOwners(uids, gids);
    next.handle(
        header,
        operation instanceof Operation.SetAttributes set
            ? translate(set, maps)
            : KeyFiles.asMeant(operation, header.pid()),
        reply);
  }

  private static Operation translate(Operation.SetAttributes set, HostIds.Maps maps) {
    return new Operation.SetAttributes(
        set.handle(),
        set.mode(),
        set.uid().stream().map(maps.users()::toCluster).findFirst(),
        set.gid().stream().map(maps.groups()::toCluster).findFirst(),
        set.size(),
        set.atime(),
        set.mtime());
  }
}
