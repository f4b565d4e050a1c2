package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// What comes of a file of a snapshot that a peer asks for and that cannot be read here.
final class UnreadableSnapshots {
  private final Map<String, Runnable> renewals = new ConcurrentHashMap<>();

  /// @param renewal makes a new snapshot in this folder; must not wait
  void watch(Path dir, Runnable renewal) {
    renewals.put(dir + File.separator, renewal);
  }

  /// The answer to send in place of JRaft's: a peer would take EIO for a failure of its own disk,
  /// and end.
  Message told(RaftMethod method, Message response) {
    if (method != RaftMethod.GET_FILE
        || !(response instanceof ErrorResponse error)
        || error.getErrorCode() != RaftError.EIO.getNumber()) {
      return response;
    }
    // Requests for files name no group.
    renewals.entrySet().stream()
        .filter(dir -> error.getErrorMsg().contains(dir.getKey()))
        .forEach(dir -> dir.getValue().run());
    return error.toBuilder().setErrorCode(RaftError.EINTERNAL.getNumber()).build();
  }
}
