package io.skerry.client.internal.admin;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.Reassigned;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.IdChangeReply;
import io.skerry.proto.rpc.ReassignFilesReply;
import io.skerry.proto.rpc.ReassignFilesRequest;
import io.skerry.proto.rpc.SetUidRequest;
import io.skerry.proto.rpc.TransferGrantsRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/// Replaces a uid in all namespaces, one bounded request at a time.
final class ReassignmentCalls {
  /// A further pass finds what was copied or moved behind the previous one. A user who goes on
  /// creating files must not keep the command from ending.
  private static final int MAX_PASSES = 3;

  private final MetadataCalls calls;
  private final ClusterAdmin cluster;
  private final List<String> skipped = new ArrayList<>();
  private long files;

  ReassignmentCalls(MetadataCalls calls, ClusterAdmin cluster) {
    this.calls = calls;
    this.cluster = cluster;
  }

  Reassigned setUid(String name, int uid) throws SkerryException {
    var request = SetUidRequest.newBuilder().setName(name).setUid(uid);
    var method = ClusterServiceGrpc.getSetUidMethod();
    IdChangeReply change = calls.administer(method, id -> request.setId(id).build());
    if (change.getFromUid() != 0) {
      reassign(change);
      calls.administer(method, id -> request.setId(id).setFinish(true).build());
    }
    return new Reassigned(files, skipped);
  }

  Reassigned transfer(String from, String to) throws SkerryException {
    var request = TransferGrantsRequest.newBuilder().setFrom(from).setTo(to);
    reassign(
        calls.administer(
            ClusterServiceGrpc.getTransferGrantsMethod(), id -> request.setId(id).build()));
    return new Reassigned(files, skipped);
  }

  private void reassign(IdChangeReply change) throws SkerryException {
    for (NamespaceStatus namespace : cluster.namespaces()) {
      try {
        boolean changed = true;
        for (int pass = 0; changed && pass < MAX_PASSES; pass++) {
          changed = pass(namespace.name(), change);
        }
      } catch (SkerryException e) {
        // A namespace that was deleted meanwhile needs no change.
        if (e.errorCode() == ErrorCode.UNAVAILABLE
            || cluster.namespaces().stream().anyMatch(it -> it.name().equals(namespace.name()))) {
          throw e;
        }
      }
    }
  }

  /// Returns whether anything was changed.
  private boolean pass(String namespace, IdChangeReply change) throws SkerryException {
    var request =
        ReassignFilesRequest.newBuilder()
            .setNamespace(namespace)
            .setFromUid(change.getFromUid())
            .setToUid(change.getToUid());
    boolean changed = false;
    do {
      ReassignFilesReply step =
          calls.administer(
              namespace,
              ClusterServiceGrpc.getReassignFilesMethod(),
              id -> request.setId(id).build());
      if (step.getSkipped()) {
        skipped.add(namespace);
      }
      files += step.getFiles();
      changed |= step.getRows() > 0;
      request.setCursor(step.getCursor());
    } while (!request.getCursor().isEmpty());
    return changed;
  }
}
