package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.google.protobuf.Message;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The JRaft context through which the response to one request is sent.
///
/// @param send may throw `IllegalStateException` if the call is already closed
record ResponseSink(PeerConnection connection, Consumer<Message> send) implements RpcContext {
  private static final Logger LOG = LoggerFactory.getLogger(ResponseSink.class);

  @Override
  public void sendResponse(Object response) {
    try {
      send.accept((Message) response);
    } catch (IllegalStateException e) {
      LOG.debug("call closed before the response was sent", e); // the caller retries
    }
  }

  @Override
  public Connection getConnection() {
    return connection;
  }

  @Override
  public String getRemoteAddress() {
    return "peer";
  }
}
