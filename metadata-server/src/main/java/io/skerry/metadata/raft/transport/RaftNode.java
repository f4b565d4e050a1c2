package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;

/// A JRaft node that can handle the heartbeats of an idle group on an event loop.
public final class RaftNode extends NodeImpl {
  public RaftNode(String group, PeerId self) {
    super(group, self);
  }

  /// Handles a heartbeat on this thread, unless that would mean waiting for the node's lock.
  ///
  /// @param heartbeat repeats one that this node has accepted, so handling it requires no I/O
  /// @return whether the response was sent
  boolean tryHandle(AppendEntriesRequest heartbeat, RpcContext reply) {
    if (!writeLock.tryLock()) {
      return false;
    }
    Message response;
    try {
      response = handleAppendEntriesRequest(heartbeat, new RpcRequestClosure(reply));
    } finally {
      writeLock.unlock();
    }
    reply.sendResponse(response);
    return true;
  }
}
