package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Handles local read errors on snapshot files that a peer is downloading.
final class UnreadableSnapshots {
  private final Map<String, Runnable> renewals = new ConcurrentHashMap<>();

  /// @param renewal triggers a new snapshot in the directory; must not block
  void watch(Path dir, Runnable renewal) {
    renewals.put(dir + File.separator, renewal);
  }

  /// On a read error, triggers a new snapshot and replaces EIO in the response. The peer would
  /// treat EIO as a failure of its own disk and stop.
  Message intercept(RaftMethod method, Message response) {
    if (method != RaftMethod.GET_FILE
        || !(response instanceof ErrorResponse error)
        || error.getErrorCode() != RaftError.EIO.getNumber()) {
      return response;
    }
    // GetFile requests carry no group ID, so match on the path in the error message.
    renewals.entrySet().stream()
        .filter(dir -> error.getErrorMsg().contains(dir.getKey()))
        .forEach(dir -> dir.getValue().run());
    return error.toBuilder().setErrorCode(RaftError.EINTERNAL.getNumber()).build();
  }
}
