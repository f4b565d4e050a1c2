package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import org.jspecify.annotations.Nullable;

/// Recognizes the heartbeats of an idle group between its leader and one follower. Thread-safe.
final class HeartbeatHistory {
  private volatile @Nullable AppendEntriesRequest accepted;

  /// A probe also has no entries, but it has an empty data field and must stay ordered with
  /// entries.
  static boolean isHeartbeat(AppendEntriesRequest request) {
    return request.getEntriesCount() == 0 && !request.hasData();
  }

  /// Records the response to a heartbeat, and returns whether the follower accepted it.
  boolean onResponse(AppendEntriesRequest heartbeat, @Nullable Object response) {
    boolean success =
        response instanceof AppendEntriesResponse it
            && it.getSuccess()
            && it.getTerm() == heartbeat.getTerm();
    accepted = success ? heartbeat : null;
    return success;
  }

  /// Returns whether the follower has accepted the same heartbeat last, and has exactly the
  /// committed entries.
  boolean isIdle(AppendEntriesRequest heartbeat) {
    AppendEntriesRequest last = accepted;
    return last != null
        && last.getTerm() == heartbeat.getTerm()
        && last.getPrevLogIndex() == heartbeat.getPrevLogIndex()
        && last.getCommittedIndex() == heartbeat.getCommittedIndex()
        && last.getCommittedIndex() == last.getPrevLogIndex();
  }
}
