package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.RenewWriteGrantsReply;
import io.skerry.proto.rpc.RenewWriteGrantsRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Issues the grants with which a writer replaces receipts signed with a retired MAC secret.
record WriteGrantCalls(HandlerDependencies shared) {
  private static final int MAX_CHUNKS = 256;

  RenewWriteGrantsReply renew(RenewWriteGrantsRequest request) {
    if (request.getChunksCount() > MAX_CHUNKS) {
      throw RpcException.invalid("a request can name at most " + MAX_CHUNKS + " chunks");
    }
    RequestResolver.Location location = shared.resolver().locateFiles(request.getNamespace());
    Caller caller = shared.resolver().caller(location);
    location.requireRoleOrShare(caller, NamespaceRole.WRITER);
    RootGroupSnapshot rows = shared.resolver().snapshot();
    List<ChunkId> chunks = request.getChunksList().stream().map(RequestMapper::chunk).toList();
    return shared
        .calls()
        .read(
            location.replica(),
            view -> {
              OpenFileLeaseCalls.requireOwnSession(view, request.getSession(), caller);
              var reply =
                  RenewWriteGrantsReply.newBuilder()
                      .setOldestKeyVersion(
                          rows.keys().macSecrets().stream()
                              .mapToInt(Secret::version)
                              .min()
                              .orElseThrow());
              var terms = Replies.writeTerms(view, caller);
              List<PlacementGroup> groups = new ArrayList<>();
              for (ChunkId chunk : chunks) {
                Optional<Allocation> allocation =
                    view.get(Allocation.key(request.getSession(), chunk))
                        .filter(row -> row.namespace() == location.namespace().id());
                Optional<PlacementGroup> group =
                    allocation.flatMap(row -> view.get(PlacementGroup.key(row.pg())));
                if (group.isPresent()) {
                  var access =
                      new CapabilityIssuer.ChunkAccess(
                          chunk,
                          ChunkOperation.WRITE,
                          caller.principal(),
                          group.get().holders(),
                          terms.apply(allocation.orElseThrow()));
                  reply.addGrants(shared.capabilities().grant(access, group.get(), rows));
                  groups.add(group.get());
                }
              }
              return reply.addAllNodes(CapabilityIssuer.nodes(groups, rows)).build();
            });
  }
}
